package avro

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/disguise"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// recordRenames pairs the fields that vanish from a record with equal ones that appear: same type,
// same default. An optional field that is left is paired by its type alone. Each is paired once, in order.
// It adds the fields that only one version has to lone.
func recordRenames(old, new *model.Type, lone *disguise.Search[*model.Field]) (findings []evctl.Finding) {
	paired := map[*model.Field]bool{}
	for _, f := range new.Fields {
		if from := readerField(f, old); from != nil {
			paired[from], paired[f] = true, true
		}
	}
	kept := maps.Clone(paired)
	pair := func(key func(*model.Field) string, finding func(gone, came *model.Field) evctl.Finding, optional bool) {
		appeared := map[string][]*model.Field{}
		for _, f := range new.Fields {
			if !paired[f] {
				appeared[key(f)] = append(appeared[key(f)], f)
			}
		}
		for _, gone := range old.Fields {
			if paired[gone] || optional && gone.Default == nil {
				continue
			}
			if like := appeared[key(gone)]; len(like) > 0 {
				findings = append(findings, finding(gone, like[0]))
				paired[gone], paired[like[0]], appeared[key(gone)] = true, true, like[1:]
			}
		}
	}
	pair(signature, rename, false)
	pair(valueTypes, likelyRename, true)
	record := &disguise.Place{Name: old.Name[strings.LastIndexByte(old.Name, '.')+1:]}
	lone.Gone = append(lone.Gone, loneFields(old, record, kept, paired)...)
	lone.Came = append(lone.Came, loneFields(new, record, kept, paired)...)
	return findings
}

func likelyRename(gone, came *model.Field) evctl.Finding {
	f := rename(gone, came)
	f.Rule, f.Severity = rules.IgnoredChange.ID, rules.IgnoredChange.Severity
	f.Message = fmt.Sprintf("optional field %q was removed and %q of the same type was added: if that is a rename, readers lose the value", gone.Name, came.Name)
	return f
}

// valueTypes spells the types of a field's values other than null.
func valueTypes(f *model.Field) string {
	var types []string
	for _, t := range append([]*model.Type{f.Type}, f.Type.Branches...) {
		if t.Kind != model.Null && t.Kind != model.Union {
			types = append(types, typeSignature(t))
		}
	}
	slices.Sort(types)
	return strings.Join(types, " or ")
}

func rename(gone, came *model.Field) evctl.Finding {
	f := rules.ProbableRename.At(came.Position, "field %q was probably renamed to %q", gone.Name, came.Name)
	newvalue.Set(&f, came.Name)
	f.Path, f.Key = came.Path, gone.Name
	f.Old = &evctl.OldPosition{Position: gone.Position, Path: gone.Path}
	f.Remedy = "give " + strconv.Quote(came.Name) + " the alias " + strconv.Quote(gone.Name) +
		" if old readers can do without it; else keep the name"
	return f
}

// signature spells what two fields must share to be taken for one.
func signature(f *model.Field) string {
	s := typeSignature(f.Type)
	if f.Default != nil {
		s += " = " + string(f.Default.Canonical())
	}
	return s
}

func typeSignature(t *model.Type) string {
	s := fmt.Sprint(t, t.Logical)
	if t.Items != nil {
		s += " of " + typeSignature(t.Items)
	}
	for _, b := range t.Branches {
		s += " or " + typeSignature(b)
	}
	return s
}
