package flow

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file tracks entities: their tables, and the assignments that JPA writes without a call.
// A class with the role Entity or the role Table has a table. Only the changes of an Entity are written without a call.

// indexEntities finds the tables of the entities, for the queries that name their classes.
func (p *Program) indexEntities(classes []*project.Class) {
	p.tables, p.entityOf = map[string]string{}, map[string]string{}
	for _, class := range classes {
		if !p.typeHas(class.Name, frameworks.Entity, class.Module) && !p.typeHas(class.Name, frameworks.Table, class.Module) {
			continue
		}
		table := p.tableOf(class.Name, class.Module)
		p.tables[strings.ToLower(simpleName(class.Name))] = table
		p.entityOf[table] = class.Name
		if mentions(simpleName(class.Name), "outbox") {
			p.Outboxes = append(p.Outboxes, table)
		}
	}
}

// tableOf returns the table of an entity: the one that it declares, or else its name in snake case.
func (h *hierarchy) tableOf(entity string, from *project.Module) string {
	declared, _ := h.classAnnotation(entity, frameworks.Table, from)
	name := strings.Trim(declared.Value("name", "value", "collection"), "\"`")
	return strings.ToLower(cmp.Or(name, strings.Join(words(simpleName(entity)), "_")))
}

// change notes that fields of an object are assigned. For a loaded JPA entity, it adds a Call of the kind Change,
// because JPA writes the assignment at the commit. The parameter name becomes part of the label of that call:
//
//	orders.findById(id).get().setPaid(true);
func (r *reader) change(owner value, fields []string, name string, at place) {
	if len(fields) == 0 {
		return
	}
	if owner.self {
		r.routine.changes = union(r.routine.changes, fields)
		return
	}
	isEntity := r.typeHas(owner.typ, frameworks.Entity, r.module)
	if !isEntity && !r.typeHas(owner.typ, frameworks.Table, r.module) {
		return
	}
	table := r.tableOf(owner.typ, r.module)
	r.changed[table] = union(r.changed[table], fields)
	if isEntity && owner.loaded && !r.isImmutable(owner.typ, fields) {
		r.add(&Call{Kind: Change, Label: label(owner.typ, name), Verb: sqltext.Update, Table: table, Clauses: assignments(fields)}, at)
	}
}

// isImmutable reports whether Hibernate ignores a change of an entity's fields. It still writes a collection of an @Immutable entity.
func (r *reader) isImmutable(entity string, fields []string) bool {
	class := r.class(entity, r.module)
	isChangedCollection := func(f *classfile.Field) bool {
		return slices.Contains(fields, f.Name) && isCollection(strings.TrimPrefix(f.Descriptor, "L"))
	}
	return class != nil && hasAnnotation(class.Annotations, "Immutable") && !slices.ContainsFunc(class.Fields, isChangedCollection)
}

// maxFields bounds the changed fields that are kept of an object.
const maxFields = 64

// union appends the fields of more that are new, up to maxFields.
func union(fields, more []string) []string {
	for _, field := range more {
		if len(fields) < maxFields && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	return fields
}

// addLifecycleWrite begins a JPA callback, such as a @PostPersist method, with the write that causes it.
// The entity is the callback's first parameter, or else its class.
func (r *reader) addLifecycleWrite(m method, parameters []string) {
	callback, _ := r.methodAnnotation(m, frameworks.Lifecycle)
	call := &Call{Kind: Store, Label: "@" + path.Base(callback.Type), Verb: sqltext.Merge}
	entity := m.class.Name
	if len(parameters) > 0 {
		entity = parameters[0]
	}
	if entity != object { // a callback that takes an Object serves entities of any table
		call.Table = r.tableOf(entity, r.module)
	}
	r.add(call, place{})
}
