package flow

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file finds the indirect changes of a loaded entity, which JPA writes at the commit like the direct ones in entity.go:
//
//	mapper.update(request, order);     // through a helper or a mapper
//	order.getLines().add(line);        // through a collection
//	order.getAddress().setCity(city);  // through an embedded object or a child entity
//
// An edit of a loaded entity becomes an extended Call. An edit of the receiver or a parameter goes into
// the routine's summary, because only a caller knows whether the object was loaded.

// An edit is a change of an object that is reached from a root.
type edit struct {
	root   int      // see origin.root
	entity string   // the entity that is or holds the object; "" if none was passed on the way from the root
	fields []string // the entity's changed fields, as far as they are known
}

// maxEdits bounds the edits in the summary of a routine.
const maxEdits = 64

// editObject notes that an object changes. The field may be "" if it is not known. The label names the cause in messages.
func (r *reader) editObject(changed value, field, label string, at place) {
	if o := r.partOf(changed, field); o != nil {
		r.addEdit(edit{o.root, o.entity, strings.Fields(o.field)}, label, at)
	}
}

// addEdit adds the write of a loaded entity to the routine, or any other edit to its summary.
func (r *reader) addEdit(e edit, label string, at place) {
	switch {
	case e.root == 0:
	case e.root != fromDatabase:
		r.routine.addEdit(e)
	case e.entity != "" && !r.isImmutable(e.entity, e.fields):
		table := r.tableOf(e.entity, r.module)
		last := r.routine.Blocks[r.current].Call
		if isRepeat := last != nil && last.Kind == Change && last.Table == table && last.Line == at.line; isRepeat {
			return
		}
		at.handlers = nil // an assignment does not fail
		r.add(&Call{Kind: Change, Extended: true, Label: label, Verb: sqltext.Update, Table: table, Clauses: assignments(e.fields)}, at)
	}
}

// addEdit merges an edit into the summary. A getter has no edits: it may only fill a field on first use.
func (r *Routine) addEdit(e edit) {
	isGetter := beginsWith(r.Name, "get is") && strings.HasPrefix(r.method.Descriptor, "()")
	i := slices.IndexFunc(r.edits, func(known edit) bool { return known.root == e.root && known.entity == e.entity })
	switch {
	case isGetter:
	case i >= 0:
		r.edits[i].fields = union(r.edits[i].fields, e.fields)
	case len(r.edits) < maxEdits:
		e.fields = slices.Clone(e.fields)
		r.edits = append(r.edits, e)
	}
}

// applyEdits applies the edits of a called routine to the arguments.
func (r *reader) applyEdits(in invocation, callee *Routine, at place) {
	for _, e := range callee.edits {
		if e.root > len(in.all) {
			continue
		}
		if e.entity == "" {
			r.editObject(in.all[e.root-1], "", label(in.Owner, in.Name), at)
			continue
		}
		o := r.atCall(in, origin{root: e.root, entity: e.entity})
		r.addEdit(edit{o.root, o.entity, e.fields}, label(in.Owner, in.Name), at)
	}
}

// editByLibrary notes the object that a method without a body changes: a collection, or the target of a mapper.
func (r *reader) editByLibrary(in invocation, effect frameworks.Effect, declared method, at place) {
	target := mappingTarget(effect, declared)
	switch {
	case target >= 0 && target < len(in.args):
		r.editObject(in.args[target], "", label(in.Owner, in.Name), at)
	case in.receiver.from != nil && isCollection(in.Owner) && beginsWith(in.Name, "add remove clear put set retain replace merge compute"):
		r.editObject(in.receiver, "", label(in.Owner, in.Name), at)
	}
}

// mappingTarget returns the index of the argument that a mapper fills, or -1.
func mappingTarget(effect frameworks.Effect, declared method) int {
	switch {
	case effect == frameworks.FillFirst:
		return 0
	case effect == frameworks.FillSecond:
		return 1
	case declared.Method == nil:
		return -1
	}
	return slices.IndexFunc(declared.Parameters, func(all []classfile.Annotation) bool { return hasAnnotation(all, "MappingTarget") })
}

// isTransient reports whether JPA leaves a field of an entity out of its table.
func (r *reader) isTransient(typ, field string) bool {
	if field == "" || !r.isEntity(typ) {
		return false
	}
	isLeftOut := func(f *classfile.Field) bool {
		return f.Name == field && (f.Flags.Has(classfile.Transient) || hasAnnotation(f.Annotations, "Transient"))
	}
	return slices.ContainsFunc(r.ancestors(typ, r.module), func(a ancestor) bool {
		return a.class != nil && slices.ContainsFunc(a.class.Fields, isLeftOut)
	})
}

// hasAnnotation reports whether a list has an annotation with a simple name.
func hasAnnotation(all []classfile.Annotation, name string) bool {
	return slices.ContainsFunc(all, func(a classfile.Annotation) bool { return path.Base(a.Type) == name })
}
