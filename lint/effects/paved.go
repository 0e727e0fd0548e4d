package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// A pavedRecorder handles pavedroad, which is evctl's own library of idempotency middleware, outbox and inbox.
// The recorder adds sites for the uses of pavedroad that are not calls: struct literals, options and method
// values.
type pavedRecorder struct {
	*source
	libs *libraries
	body *bodyBuilder
	keys keyRecorder
}

// isPaved reports whether an import path or a qualified name belongs to pavedroad.
func isPaved(name string) bool { return strings.HasPrefix(name, note.LibraryPackage) }

// isPavedEntry reports whether a catalogue entry describes a part of pavedroad. Only such entries have the note Role.
func isPavedEntry(e catalog.Entry) bool { return e.Notes[note.Role] != "" }

// newValue adds a site for T{…} or new(T), if T is a type of pavedroad without a constructor.
func (r pavedRecorder) newValue(e ast.Expr, t types.Type, v Value) {
	n := named(t)
	if n == nil || !isPaved(pkgPath(n.Obj())) {
		return
	}
	if entry, ok := r.libs.catalog.Lookup(qualified(n.Obj())); ok {
		roles := map[catalog.Role]Value{catalog.Value: v}
		r.body.addSite(Site{Pos: r.position(e.Pos()), Func: entry.Func, Notes: entry.Notes, Roles: roles})
	}
}

// isPavedList reports whether a field of pavedroad is set to a composite literal with elements.
func isPavedList(field string, value ast.Expr) bool {
	list, ok := value.(*ast.CompositeLit)
	return ok && len(list.Elts) > 0 && isPaved(field)
}

// listOption adds a site for each element of an option that is a list.
func (r pavedRecorder) listOption(field string, list *ast.CompositeLit) {
	for _, element := range list.Elts {
		r.keys.setCataloguedField(element.Pos(), field, constValue(r.constantOf(element)))
	}
}

// assignOptions records which struct an option belongs to. The value options is the literal in Options{TTL: d},
// or the o in o.TTL = d. Each site from index first on that sets an option gets the origin of that struct as
// its Recv, unless a nested literal has claimed the site already.
func (r pavedRecorder) assignOptions(first int, options Value) {
	for _, site := range r.body.sitesFrom(first) {
		setsOption := site.Notes[note.Role] == note.RoleField
		hasOwner := site.Recv.Kind != Unknown
		if setsOption && !hasOwner {
			site.Recv = Value{Kind: options.Kind, Index: options.Index, Text: options.Text, Of: options.Of}
		}
	}
}

// methodValue adds a site for a method value of pavedroad, such as relay.Run in a list of
// loops. The method is assumed to be called later. The site has notes but no effect.
func (r pavedRecorder) methodValue(e *ast.SelectorExpr, method *types.Func, recv Value) {
	entry, ok := r.libs.catalog.Lookup(method.FullName())
	if !ok || !isPavedEntry(entry) || r.isDeadRun(entry.Notes, e) {
		return
	}
	r.body.addSite(Site{Pos: r.position(e.Sel.Pos()), Func: entry.Func, Notes: entry.Notes, Recv: recv, How: Later})
}

// isDeadRun reports whether a use of a Run method of pavedroad, such as relay.Run, is in dead code: in an
// unexported function that its package never mentions. The notes are those of the method's catalogue entry.
func (r pavedRecorder) isDeadRun(notes map[string]string, n ast.Node) bool {
	if notes[note.Role] != note.RoleRun {
		return false
	}
	decl := r.declarationAt(n.Pos())
	if decl == nil {
		return false
	}
	isEntryPoint := decl.Name.IsExported() || isOneOf(decl.Name.Name, "main", "init")
	return !isEntryPoint && !r.isMentioned(decl.Name.Name)
}

// isMentioned reports whether the package uses one of its functions or methods with the given name.
// It compares names, so that a call through an interface counts.
func (r pavedRecorder) isMentioned(name string) bool {
	for _, obj := range r.info().Uses {
		if f, ok := obj.(*types.Func); ok && f.Name() == name && f.Pkg() == r.pkg.Types {
			return true
		}
	}
	return false
}
