package flow

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// indexEntities finds the tables of the entities, for the queries that name their classes.
func (p *Program) indexEntities(classes []*project.Class) {
	p.tables = map[string]string{}
	for _, class := range classes {
		if !p.is(class.Name, frameworks.Entity, class.Module) && !p.is(class.Name, frameworks.Table, class.Module) {
			continue
		}
		table := p.tableOf(class.Name, class.Module)
		p.tables[strings.ToLower(simpleName(class.Name))] = table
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

// callStore reads a call of a database, and returns its result.
func (r *reader) callStore(in invocation, effect frameworks.Effect, declared method, at place) value {
	call := in.call(Store)
	call.Topic = ""
	call.Table = r.table(in)
	var row value
	if len(in.all) > 0 {
		row = in.all[min(1, len(in.all)-1)]
	}
	switch effect {
	case frameworks.Execute, frameworks.Query:
		annotation, annotated := r.methodAnnotation(declared, frameworks.Statement)
		text := strings.Join(annotation.Values["value"], " ")
		if !annotated && !r.methodHas(declared, frameworks.Modifying) {
			text, call.Table = in.text(), ""
		}
		r.readStatement(call, text, effect)
	case frameworks.Read:
		call.Verb, call.Clauses = sqltext.Select, "where "+filterOf(in.Name)+" "+clauses("where "+in.text())
	case frameworks.Insert:
		call.Verb = sqltext.Insert
	case frameworks.Delete:
		call.Verb = sqltext.Delete
	case frameworks.Update:
		call.Verb, call.Clauses = sqltext.Update, assignments(r.changed[call.Table])
	case frameworks.Save:
		call.Verb = sqltext.Merge
		if row.exact && !isPlatform(row.typ) {
			call.Verb = sqltext.Insert
		} else if row.loaded || row.param > 0 && r.changed[call.Table] != nil {
			call.Verb, call.Clauses = sqltext.Update, assignments(r.changed[call.Table])
		}
	}
	if call.Verb == sqltext.Select || call.Verb == sqltext.Unknown || call.Verb.Writes() {
		r.add(call, at)
	}
	return value{loaded: call.Verb == sqltext.Select}
}

// readStatement gives a call the verb, the table and the clauses of an SQL or JPQL text.
func (r *reader) readStatement(call *Call, text string, effect frameworks.Effect) {
	s := sqltext.Read(text)
	call.Verb, call.Clauses = s.Verb, clauses(text)
	call.Table = cmp.Or(r.tables[s.Table], s.Table, call.Table)
	if effect == frameworks.Query && !s.Verb.Writes() {
		call.Verb = sqltext.Select
	}
}

// table returns the table that a call of a repository or a session is about, or "".
func (r *reader) table(in invocation) string {
	for _, a := range r.ancestors(in.Owner, r.module) {
		if a.class == nil {
			continue
		}
		if r.is(a.name, frameworks.Entity, r.module) {
			return r.tableOf(a.name, r.module)
		}
		_, argument, _ := strings.Cut(a.class.Signature, "<L")
		if end := strings.IndexAny(argument, ";<"); end > 0 && !isPlatform(argument[:end]) {
			return r.tableOf(argument[:end], r.module)
		}
	}
	if r.class(in.Owner, r.module) != nil {
		name := words(simpleName(in.Owner))
		return strings.Join(name[:max(len(name)-1, 1)], "_") // without Mapper or Repository
	}
	for _, arg := range in.args {
		if entity := cmp.Or(arg.literal, arg.typ); r.class(entity, r.module) != nil {
			return r.tableOf(entity, r.module)
		}
	}
	return ""
}

// clauses returns a statement from its SET or WHERE on, with names in the form of lower-case fields.
func clauses(text string) string {
	all := strings.Fields(strings.ReplaceAll(strings.ToLower(text), "_", ""))
	if i := slices.IndexFunc(all, func(word string) bool { return word == "set" || word == "where" }); i >= 0 {
		return strings.Join(all[i:], " ")
	}
	return ""
}

// maxFilterWords bounds the words of a derived query's name that are read.
const maxFilterWords = 16

// filterOf returns the fields that a derived query may test: findBySentAtIsNull gives sent, sentat and more.
func filterOf(name string) string {
	_, filter, _ := strings.Cut(name, "By")
	var fields []string
	field := ""
	for i, word := range words(filter) {
		if field += word; word == "and" || word == "or" {
			field = ""
		}
		if i < maxFilterWords {
			fields = append(fields, field)
		}
	}
	return strings.Join(fields, " ")
}

func assignments(fields []string) string {
	if len(fields) == 0 {
		return ""
	}
	return "set " + strings.ToLower(strings.Join(fields, " = ?, ")) + " = ?"
}

// change notes that fields of an object are assigned. For a loaded JPA entity, that is a call.
func (r *reader) change(object value, fields []string, name string, at place) {
	if len(fields) == 0 {
		return
	}
	if object.self {
		r.routine.changes = union(r.routine.changes, fields)
		return
	}
	isEntity := r.is(object.typ, frameworks.Entity, r.module)
	if !isEntity && !r.is(object.typ, frameworks.Table, r.module) {
		return
	}
	table := r.tableOf(object.typ, r.module)
	r.changed[table] = union(r.changed[table], fields)
	if isEntity && object.loaded {
		r.add(&Call{Kind: Change, Label: label(object.typ, name), Verb: sqltext.Update, Table: table, Clauses: assignments(fields)}, at)
	}
}

// maxFields bounds the changed fields that are kept of an object.
const maxFields = 64

func union(fields, more []string) []string {
	for _, field := range more {
		if len(fields) < maxFields && !slices.Contains(fields, field) {
			fields = append(fields, field)
		}
	}
	return fields
}

// addLifecycleWrite begins a JPA callback with the write that causes it.
func (r *reader) addLifecycleWrite(m method, parameters []string) {
	callback, _ := r.methodAnnotation(m, frameworks.Lifecycle)
	call := &Call{Kind: Store, Label: "@" + path.Base(callback.Type), Verb: sqltext.Merge}
	if entity := append(parameters, m.class.Name)[0]; entity != object {
		call.Table = r.tableOf(entity, r.module)
	}
	r.add(call, place{})
}
