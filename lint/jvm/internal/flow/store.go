package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file reads database calls: it finds the verb, the table and the clauses of each statement.

// callStore reads a call of a database, and returns its result.
func (r *reader) callStore(in invocation, effect frameworks.Effect, declared method, at place) value {
	call := in.call(Store)
	call.Topic = "" // a string among the arguments of a database call is no topic
	call.Table = r.table(in)
	if call.Table == "" && in.extended && isName(in.receiver.text) { // as in database.getCollection("outbox").insertOne(row)
		call.Table = strings.ToLower(in.receiver.text)
	}
	switch effect {
	case frameworks.Execute, frameworks.Query:
		annotation, annotated := r.methodAnnotation(declared, frameworks.Statement)
		text := strings.Join(annotation.Values["value"], " ")
		if !annotated && !r.methodHas(declared, frameworks.Modifying) {
			// The statement is an argument, as in jdbc.update("…"), and only its text names the table.
			text, call.Table = in.text(), ""
		}
		r.readStatement(call, text, effect)
	case frameworks.Read:
		// A read may filter by its method's name, as findBySentFalse does, or by a text among its arguments.
		call.Verb, call.Clauses = sqltext.Select, "where "+filterOf(in.Name)+" "+clauses("where "+in.text())
	case frameworks.Insert:
		call.Verb = sqltext.Insert
	case frameworks.Delete:
		call.Verb = sqltext.Delete
	case frameworks.Update:
		call.Verb, call.Clauses = sqltext.Update, assignments(r.changed[call.Table])
	case frameworks.Save: // a save inserts a new entity and updates a loaded one; otherwise it may do either
		call.Verb = sqltext.Merge
		row := in.savedEntity()
		isNew := row.exact && !isPlatform(row.typ)
		isChangedParameter := row.isParameter() && r.changed[call.Table] != nil
		if isNew {
			call.Verb = sqltext.Insert
		} else if row.loaded || isChangedParameter {
			call.Verb, call.Clauses = sqltext.Update, assignments(r.changed[call.Table])
		}
	}
	if call.Verb == sqltext.Select || call.Verb == sqltext.Unknown || call.Verb.Writes() {
		r.add(call, at)
	}
	if call.Verb != sqltext.Select {
		return value{}
	}
	from := &origin{root: fromDatabase}
	if effect == frameworks.Read {
		from.read = r.entityOf[call.Table]
	}
	return value{loaded: true, from: from}
}

// isName reports whether a text may be the name of a table.
func isName(text string) bool { return !strings.ContainsAny(text, " ?:/\"") }

// savedEntity returns the entity that a save stores: the first argument, as in repository.save(row),
// or else the receiver, as in row.persist().
func (in invocation) savedEntity() value {
	switch len(in.all) {
	case 0:
		return value{}
	case 1:
		return in.all[0]
	}
	return in.all[1]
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

// table returns the table that a call of a repository or a session is about, or "". It tries, in this order:
// the entity that the called class is or has as its type argument, the name of the called class
// if that class was read, and an entity among the arguments, as in session.persist(order).
func (r *reader) table(in invocation) string {
	for _, a := range r.ancestors(in.Owner, r.module) {
		if a.class == nil {
			continue
		}
		if r.typeHas(a.name, frameworks.Entity, r.module) {
			return r.tableOf(a.name, r.module)
		}
		_, argument, _ := strings.Cut(a.class.Signature, "<L") // the first type argument: JpaRepository<Order, Long> has <Lshop/Order;…
		if end := strings.IndexAny(argument, ";<"); end > 0 && !isPlatform(argument[:end]) {
			return r.tableOf(argument[:end], r.module)
		}
	}
	if r.class(in.Owner, r.module) != nil {
		name := words(simpleName(in.Owner))
		return strings.Join(name[:max(len(name)-1, 1)], "_") // without Mapper or Repository
	}
	for _, arg := range in.args {
		class := r.class(cmp.Or(arg.literal, arg.typ), r.module)
		isCallback := class != nil && class.Local && in.extended // such as the continuation of a suspending call
		if class != nil && !isCallback {
			return r.tableOf(class.Name, r.module)
		}
	}
	return ""
}

// clauses returns a statement from its SET or WHERE on, in lower case and without underscores,
// so that the column sent_at and the field sentAt become the same word.
func clauses(text string) string {
	all := strings.Fields(strings.ReplaceAll(strings.ToLower(text), "_", ""))
	if i := slices.IndexFunc(all, func(word string) bool { return word == "set" || word == "where" }); i >= 0 {
		return strings.Join(all[i:], " ")
	}
	return ""
}

// maxFilterWords bounds the words of a derived query's name that are read.
const maxFilterWords = 16

// filterOf returns the fields that a Spring Data query method may test, by its name. The end of a field's
// name is not known, so each prefix counts: findBySentAtIsNull gives "sent sentat sentatis sentatisnull".
func filterOf(name string) string {
	_, filter, _ := strings.Cut(name, "By")
	var fields []string
	field := ""
	for i, word := range words(filter) {
		field += word
		if word == "and" || word == "or" {
			field = ""
		}
		if i < maxFilterWords {
			fields = append(fields, field)
		}
	}
	return strings.Join(fields, " ")
}

// assignments returns the SET clause for some fields, or "".
func assignments(fields []string) string {
	if len(fields) == 0 {
		return ""
	}
	return "set " + strings.ToLower(strings.Join(fields, " = ?, ")) + " = ?"
}
