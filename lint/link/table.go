package link

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds the table of a call that has no SQL, such as the call of an ORM or a document store.

// maxTableDepth bounds the calls that are followed from a receiver to the call that names its table.
const maxTableDepth = 3

// findTable returns the table of a site, or "". Inferred means that the table depends on
// the type arguments of the site's function.
func (s *Site) findTable() (table string, inferred bool) {
	table = cmp.Or(s.Notes[note.Rows], s.table(nil))
	inGenericInstance := len(s.In.Args) > 0
	if table != "" || !inGenericInstance {
		return table, false
	}
	// The table is unknown without the type arguments, so try again with them.
	return s.table(s.In.Args), true
}

// table returns the table, collection or model of a site, given the type arguments of its function.
func (s *Site) table(typeArgs []string) string {
	if name := s.Roles[catalog.Table]; name.Kind == effects.Const {
		return strings.ToLower(name.Text)
	}
	const callsFollowed = 0
	opened := s.In.tableOfHandle(s.Recv, typeArgs, callsFollowed)
	if isOutboxName(opened) { // the type of the rows comes first otherwise, and would hide that the table is an outbox
		return opened
	}
	return cmp.Or(tableOfModel(s.model(typeArgs)), tableOfModel(s.Roles[catalog.Message].Type), opened)
}

// tableOfHandle returns the table for which a handle was opened, or "". Here a handle is the receiver
// of an operation, and comes from a chain of calls such as these:
//
//	db.Collection("orders")
//	db.Model(&Order{}).Where(…)
func (f *Func) tableOfHandle(handle effects.Value, typeArgs []string, depth int) string {
	if depth > maxTableDepth {
		return ""
	}
	if call := f.definingCall(handle); call != nil {
		if !call.Has(catalog.OpenTable) {
			return f.tableOfHandle(call.Recv, typeArgs, depth+1)
		}
		table := call.Roles[catalog.Table]
		if table.Kind == effects.Const {
			return strings.ToLower(table.Text)
		}
		return tableOfModel(rowType(table.Type, typeArgs))
	}
	for _, part := range handle.Parts {
		if table := f.tableOfHandle(part, typeArgs, depth+1); table != "" {
			return table
		}
	}
	return ""
}

// model returns the type of the rows that a site reads or writes, or "".
func (s *Site) model(typeArgs []string) string {
	if s.hasNote(noteModel) && len(s.TypeArgs) > 0 {
		return rowType(s.TypeArgs[0], typeArgs)
	}
	return rowType(s.Roles[catalog.Value].Type, typeArgs)
}

// rowType returns the declared type in a type such as []*shop.Order, without type arguments.
// It returns "" for a predeclared type.
func rowType(typ string, typeArgs []string) string {
	element := strings.TrimLeft(substitute(typ, typeArgs), "*[]")
	name, _, _ := strings.Cut(element, "[")
	if !strings.Contains(name, ".") {
		return ""
	}
	return name
}

// tableOfModel returns the name that stands for the table of a type: shop.Order becomes order.
func tableOfModel(model string) string { return strings.ToLower(unqualified(model)) }
