package avro

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// byDirection is a pair of rules that are one fact seen from both sides:
// something came, and old readers do not know it; or something went, and new
// readers miss it, or the other way round.
func (r *resolver) byDirection(backward, forward evctl.Rule) evctl.Rule {
	if r.dir == evctl.Forward {
		return forward
	}
	return backward
}

// oldAndNew orders a reader's and a writer's element by version.
func oldAndNew[T any](dir evctl.Direction, reader, writer T) (old, new T) {
	if dir == evctl.Forward {
		return reader, writer
	}
	return writer, reader
}

// element names the place that at leads to, as the new version calls it.
func (r *resolver) element(at *frame) string {
	switch {
	case at == nil && r.byName && r.root.Name != "":
		return "type " + r.root.Name
	case at == nil:
		return "the schema"
	case at.of.Kind == model.Array:
		return "items of " + r.element(at.parent)
	case at.of.Kind == model.Map:
		return "values of " + r.element(at.parent)
	case at.of.Kind == model.Union:
		return r.element(at.parent)
	}
	_, field := oldAndNew(r.dir, at.field, at.of.Fields[at.index])
	return fmt.Sprintf("field %q", field.Name)
}

// A change is the wording of a finding, and the new value that it names.
type change struct{ message, value string }

// changed describes a change from the old to the new one of two values.
func (r *resolver) changed(what string, reader, writer any) change {
	old, new := oldAndNew(r.dir, reader, writer)
	return change{fmt.Sprintf("%s changed from %v to %v", what, old, new), fmt.Sprint(new)}
}

// findingOf is finding for a change.
func (r *resolver) findingOf(rule evctl.Rule, reader, writer model.Place, c change) evctl.Finding {
	f := r.finding(rule, reader, writer, "%s", c.message)
	newvalue.Set(&f, c.value)
	return f
}

// finding reports at the new side's place and remembers the old side's.
func (r *resolver) finding(rule evctl.Rule, reader, writer model.Place, format string, args ...any) evctl.Finding {
	old, at := oldAndNew(r.dir, reader, writer)
	f := rule.At(at.Position, format, args...)
	f.Path, f.Direction = at.Path, r.dir
	f.Old = &evctl.OldPosition{Position: old.Position, Path: old.Path}
	return f
}

// add adds a finding that breaks nothing. Its witness, if any, shows the leaf.
func (r *resolver) add(f evctl.Finding, leaf func() *datum, at *frame) {
	if r.generated && f.Rule != rules.TimeUnitChanged.ID { // a reader would get another time
		f.Severity = min(f.Severity, evctl.Warning)
	}
	if r.remarks++; r.remarks <= maxFindings {
		r.append(f, leaf, at)
	}
}

// breaks adds a finding with its witness: an event that holds the leaf, and the
// reader's error.
func (r *resolver) breaks(f evctl.Finding, readerError string, leaf func() *datum, at *frame) {
	r.verdict = evctl.Incompatible
	if r.reasons++; r.reasons <= maxFindings {
		f.Witness = cmp.Or(f.Witness, &evctl.Witness{})
		f.Witness.Error = readerError
		r.append(f, leaf, at)
	}
}

func (r *resolver) append(f evctl.Finding, leaf func() *datum, at *frame) {
	r.findings = append(r.findings, f)
	if w, endless := f.Witness, r.vacuous(); w != nil && leaf != nil {
		r.pending = append(r.pending, func() { r.show(w, leaf, at, endless) })
	}
}

// unreadable reports a type of the writer that the reader has no match for.
func (r *resolver) unreadable(f evctl.Finding, readerError string, wt *model.Type, at *frame) {
	r.unmatched[wt] = true
	r.breaks(f, readerError, func() *datum { return r.smallest(wt) }, at)
}

// places returns where two types that do not match are reported. In a protocol,
// a named type is declared apart from its use, so the field is the place.
func (r *resolver) places(rt, wt *model.Type, at *frame) (reader, writer model.Place) {
	if r.byName && rt.Name != wt.Name {
		return fieldPlaces(rt, wt, at)
	}
	return rt.Place, wt.Place
}

// fieldPlaces returns the places of the nearest fields, or else those of the types.
func fieldPlaces(rt, wt *model.Type, at *frame) (reader, writer model.Place) {
	for ; at != nil; at = at.parent {
		if at.field != nil {
			return at.field.Place, at.of.Fields[at.index].Place
		}
	}
	return rt.Place, wt.Place
}

func (r *resolver) mismatch(rt, wt *model.Type, at *frame) {
	rule, remedy := rules.FieldTypeChanged, "keep the type, and give the new one to a new field with a default"
	what := r.changed(r.element(at), rt, wt)
	readerError := fmt.Sprintf("reader wants %s, writer wrote %s", rt, wt)
	switch {
	case rt.Kind == model.Fixed && wt.Kind == model.Fixed && rt.Size != wt.Size:
		_, new := oldAndNew(r.dir, rt, wt)
		rule, what = rules.FixedSizeChanged, r.changed("size of "+new.String(), rt.Size, wt.Size)
		what.message, what.value = what.message+" bytes", what.value+" bytes"
		readerError = fmt.Sprintf("reader wants %d bytes of %s, writer wrote %d of %s", rt.Size, rt, wt.Size, wt)
	case rt.Name != "" && rt.Kind == wt.Kind:
		rule, remedy = rules.TypeRenamed, "keep the name; an alias in the new schema helps new readers only"
		if at == nil {
			what = r.changed("name of the "+rt.Kind.String(), rt.Name, wt.Name)
		}
	}
	reader, writer := r.places(rt, wt, at)
	f := r.findingOf(rule, reader, writer, what)
	if _, new := oldAndNew(r.dir, rt, wt); rule.ID == rules.FieldTypeChanged.ID {
		newvalue.SetQuoted(&f, typeName(new), what.value)
	}
	f.Remedy = remedy
	r.unreadable(f, readerError, wt, at)
}

// typeName names a type with its logical type, and all its branches or items. A named type
// ends the description.
func typeName(t *model.Type) string {
	if l := t.Logical; l.Name == "decimal" {
		return fmt.Sprintf("%s as decimal(%d, %d)", t, l.Precision, l.Scale)
	} else if l.Name != "" {
		return t.String() + " as " + l.Name
	}
	var parts []string
	for _, b := range t.Branches {
		parts = append(parts, typeName(b))
	}
	if t.Items != nil {
		parts = append(parts, typeName(t.Items))
	}
	if parts == nil {
		return t.String()
	}
	return t.String() + " of " + strings.Join(parts, ", ")
}

// noBranch reports a type that no branch of the reader's union reads.
func (r *resolver) noBranch(rt, wt *model.Type, at *frame) {
	reader, writer := r.places(rt, wt, at)
	f := r.findingOf(rules.FieldTypeChanged, reader, writer, r.changed(r.element(at), rt.Describe(), wt))
	if r.dir == evctl.Backward {
		newvalue.SetQuoted(&f, typeName(rt), rt.Describe())
	}
	f.Remedy = "keep the type among the union's branches"
	r.unreadable(f, fmt.Sprintf("reader wants %s, writer wrote %s", rt.Describe(), wt), wt, at)
}

// foreignBranch reports a branch of the writer's union that the reader's type,
// a union or not, does not read.
func (r *resolver) foreignBranch(rt, union *model.Type, i int, at *frame) {
	rule := r.byDirection(rules.UnionBranchRemoved, rules.UnionBranchAdded)
	wt := union.Branches[i]
	reader, _ := r.places(rt, union, at)
	f := r.finding(rule, reader, union.Uses[i], "union branch %s was %s %s", wt, r.writerOnly(), r.element(at))
	r.foreign.add(union, i)
	f.Key = wt.String()
	if r.dir == evctl.Forward {
		newvalue.Set(&f, typeName(wt))
	}
	f.Remedy = "keep the union's branches; give a new type a new field with a default"
	r.unreadable(f, fmt.Sprintf("reader wants %s, writer may write %s", rt.Describe(), wt), wt, at)
}

// writerOnly words what happened to something that only the writer has.
func (r *resolver) writerOnly() string {
	if r.dir == evctl.Forward {
		return "added to"
	}
	return "removed from"
}

func (r *resolver) missingField(rt, wt *model.Type, field *model.Field, at *frame) {
	f := r.finding(rules.RequiredFieldAdded, field.Place, wt.Place, "field %q without a default was added to %s", field.Name, rt)
	f.Remedy = fmt.Sprintf("give %q a default", field.Name)
	newvalue.SetQuoted(&f, typeName(field.Type), fmt.Sprintf("%q without a default", field.Name))
	if r.dir == evctl.Forward {
		f = r.finding(rules.RequiredFieldRemoved, field.Place, wt.Place, "field %q without a default was removed from %s", field.Name, wt)
		f.Remedy = fmt.Sprintf("keep writing %q: published readers have no default for it", field.Name)
	}
	f.Key = field.Name
	readerError := fmt.Sprintf("reader requires field %q of %s, writer does not write it", field.Name, rt)
	r.breaks(f, readerError, func() *datum { return r.smallest(wt) }, at)
}

func (r *resolver) missingSymbol(rt, wt *model.Type, symbol int, at *frame) {
	name := wt.Symbols[symbol]
	rule := r.byDirection(rules.EnumValueRemoved, rules.EnumValueAdded)
	_, new := oldAndNew(r.dir, rt, wt)
	f := r.finding(rule, rt.Place, wt.Place, "symbol %s was %s %s", name, r.writerOnly(), new)
	r.foreign.add(wt, symbol)
	f.Key = name
	f.Remedy = fmt.Sprintf("keep the symbol %s, or give the enum a default", name)
	if r.dir == evctl.Forward {
		f.Remedy = "leave the enum as published: its readers have no default. An enum that has one from its first version on can grow"
	}
	readerError := fmt.Sprintf("reader's %s has no symbol %s and no default, writer may write it", rt, name)
	r.breaks(f, readerError, func() *datum { return &datum{of: wt, index: symbol} }, at)
}

const byAlias = " with an alias, which not every implementation follows"

// fieldAlias notes a field that is read by its alias.
func (r *resolver) fieldAlias(rf, wf *model.Field) {
	if rf.Name == wf.Name {
		return
	}
	old, new := oldAndNew(r.dir, rf.Name, wf.Name)
	f := r.finding(rules.AliasNeeded, rf.Place, wf.Place, "field %q was renamed to %q%s", old, new, byAlias)
	newvalue.Set(&f, new)
	f.Remedy = "keep the name, or make sure that the readers' library follows aliases"
	r.add(f, nil, nil)
}

// carrier notes decimals that match, by the specification, over types that do
// not.
func (r *resolver) carrier(rt, wt *model.Type, at *frame) {
	if rt.Logical.Name != "decimal" || rt.Logical != wt.Logical || rt.Kind == wt.Kind && rt.Name == wt.Name && rt.Size == wt.Size {
		return
	}
	f := r.findingOf(rules.DecimalCarrierChanged, rt.Place, wt.Place, r.changed("underlying type of decimal "+r.element(at), carried(rt), carried(wt)))
	f.Message += ", which not every implementation reads"
	f.Remedy = "keep the type that carries the decimal, or make sure that the readers' library goes by precision and scale"
	r.add(f, nil, nil)
}

func carried(t *model.Type) string {
	if t.Kind == model.Fixed {
		return fmt.Sprintf("%s of %d bytes", t, t.Size)
	}
	return t.String()
}

// sharedName notes a union of the reader with several branches of the writer's
// unqualified name: which of them reads is where implementations differ.
func (r *resolver) sharedName(union, chosen, wt *model.Type) {
	for _, b := range union.Branches {
		if b == chosen {
			return
		}
		if wt.Name == "" || fit(b, wt) == none {
			continue
		}
		f := r.finding(rules.NamespaceChanged, union.Place, wt.Place,
			"reader's union reads writer's %s with %s; by the letter of the specification %s comes first", wt, chosen, b)
		f.Key = wt.String()
		f.Remedy = "give the types of a union unqualified names of their own"
		r.add(f, nil, nil)
		return
	}
}

// naming notes names that match only by rules on which implementations differ.
func (r *resolver) naming(rt, wt *model.Type) {
	old, new := oldAndNew(r.dir, rt, wt)
	switch {
	case rt.Name == wt.Name:
	case rt.HasAlias(wt.Name):
		f := r.finding(rules.AliasNeeded, rt.Place, wt.Place, "%s was renamed to %s%s", old, new.Name, byAlias)
		newvalue.Set(&f, new.Name)
		f.Remedy = "keep the name, or make sure that the readers' library follows aliases"
		r.add(f, nil, nil)
	case rt.ShortName() == wt.ShortName():
		f := r.finding(rules.NamespaceChanged, rt.Place, wt.Place,
			"%s was renamed to %s; some implementations require the same namespace", old, new.Name)
		newvalue.Set(&f, new.Name)
		f.Remedy = "keep the namespace, or make sure that the readers' library goes by the unqualified name"
		r.add(f, nil, nil)
	}
}
