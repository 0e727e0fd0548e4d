package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// maxDepth bounds how far a value is followed to its constants.
const maxDepth = 8

// sqlOf returns the normalized SQL of an effect. For a query builder it returns
// the constants that the builder was given, joined by commas.
func sqlOf(e *link.Effect) string {
	at := e.At()
	if v := resolve(e, at.Roles[catalog.SQL]); v.Kind == effects.Const {
		return sqltext.Normalize(v.Text)
	}
	var texts []string
	for _, v := range append([]effects.Value{at.Recv}, at.Args...) {
		texts = appendConstants(texts, at.In, v, 0)
	}
	return sqltext.Normalize(strings.Join(texts, " , "))
}

func appendConstants(texts []string, f *link.Func, v effects.Value, depth int) []string {
	switch {
	case depth > maxDepth || len(texts) > 64:
		return texts
	case v.Kind == effects.Const:
		return append(texts, v.Text)
	case v.Kind == effects.Result && v.Of == "" && v.Index < len(f.Sites):
		made := f.Sites[v.Index]
		if made.Site.Has(catalog.Prepare) || made.Site.Has(catalog.SQLText) || made.Site.Has(catalog.OpenTable) {
			v.Parts = append([]effects.Value{made.Recv}, made.Args...)
		}
	}
	for _, part := range v.Parts {
		texts = appendConstants(texts, f, part, depth+1)
	}
	return texts
}

// resolve replaces a parameter of the function in which an effect ends with the
// argument that the callers on the effect's path pass.
func resolve(e *link.Effect, v effects.Value) effects.Value {
	if e.Next == nil {
		return v
	}
	v = resolve(e.Next, v)
	if v.Kind == effects.Param && v.Of == "" && e.Arg < 0 && v.Index < len(e.Site.Args) {
		return e.Site.Args[v.Index]
	}
	return v
}

// isStatement reports whether an effect reads or writes a database.
func isStatement(e *link.Effect) bool {
	return e.Kind == catalog.Read || e.Kind == catalog.Outbox || e.Kind == link.Queue || e.IsWrite()
}

// statements returns each database effect once, in the function that supplies its text.
func statements(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				if isStatement(e) && suppliesText(e) {
					out = append(out, e)
				}
			}
		}
	}
	return out
}

func suppliesText(e *link.Effect) bool {
	return e.SQL.Kind != effects.Param && (e.Next == nil || e.Next.SQL.Kind == effects.Param)
}

// origin returns the part of an effect's path that starts where its text is supplied.
func origin(e *link.Effect) *link.Effect {
	for e.Next != nil && !suppliesText(e) {
		e = e.Next
	}
	return e
}

// isOutboxTable reports whether a table holds an outbox's events by its name.
// The tables that coordinate its relays do not.
func isOutboxTable(table string) bool {
	return strings.Contains(table, "outbox") && !IsOwnTable(table) && !hasWord(table, "shard partition position state")
}

// IsOwnTable reports whether a table's name says that a relay keeps its own records there.
func IsOwnTable(table string) bool {
	return hasWord(table, "dead deadletter dlq retry retries attempt archive archived history offset cursor checkpoint lock lease bucket heartbeat")
}

// hasWord reports whether a table's name has one of the words, or its plural. A name in camel case
// arrives in lower case, so "outbox" also ends a word.
func hasWord(table, words string) bool {
	parts := strings.FieldsFunc(strings.ReplaceAll(table, "outbox", "_"), func(r rune) bool { return r < 'a' || r > 'z' })
	return slices.ContainsFunc(strings.Fields(words), func(word string) bool { return slices.Contains(parts, word) || slices.Contains(parts, word+"s") })
}

// relayReads returns the reads of event tables that are followed by a publish, in
// the lowest function that reaches both.
func relayReads(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, f := range p.Funcs {
		if f.Library || !slices.ContainsFunc(f.Effects, isPublish) {
			continue
		}
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				if readsEvents(e) && !slices.ContainsFunc(s.Effects, isPublish) && publishesAfter(s) {
					out = append(out, e)
				}
			}
		}
	}
	return out
}

func readsEvents(e *link.Effect) bool {
	if e.Kind == catalog.Outbox { // a claim with UPDATE … RETURNING
		return e.Verb == sqltext.Update && isOutboxTable(e.Table) && strings.Contains(sqlOf(e), " returning ")
	}
	return e.Kind == catalog.Read && (isOutboxTable(e.Table) || strings.HasSuffix(strings.TrimSuffix(e.Table, "s"), "event"))
}

func publishesAfter(read *link.Site) bool {
	return slices.ContainsFunc(read.In.Sites[read.Index+1:], func(s *link.Site) bool {
		return s.Turn.Has(read.Index) && slices.ContainsFunc(s.Effects, isPublish)
	})
}

func isPublish(e *link.Effect) bool { return e.Kind == catalog.Publish }

// Accumulates reports whether an update adds a value that it is given to a column, or subtracts
// one, whatever the state of the row. A repeat then changes the column again. The expressions
// are the columns and SQL fragments that a query builder is given.
func Accumulates(e *link.Effect, expressions [][2]string) bool {
	if !e.IsWrite() || e.Verb != sqltext.Update && len(expressions) == 0 {
		return false
	}
	text := sqlOf(e)
	if len(stateColumns(text)) > 0 || containsAny(conditions(text), "version", "seq", "offset", "last_", "event", "exists") {
		return false
	}
	plain := func(text string) string { return orZero.regexp().ReplaceAllString(text, "$1") }
	return slices.ContainsFunc(assignments(plain(text)), func(a assignment) bool { return addsTo(a.column, a.value) }) ||
		slices.ContainsFunc(expressions, func(x [2]string) bool { return addsTo(x[0], strings.TrimSpace(plain(sqltext.Normalize(x[1])))) })
}

// addsTo reports whether a value is a column plus or minus an amount. An unknown column may be any.
func addsTo(column, value string) bool {
	m := sum.regexp().FindStringSubmatch(value)
	if m == nil {
		return false
	}
	bare := func(name string) string {
		return strings.ToLower(strings.ReplaceAll(strings.Trim(name[strings.LastIndexByte(name, '.')+1:], "`\""), "_", ""))
	}
	return column == "" || bare(column) == bare(m[1])
}

// ChangesState reports whether an update takes a row out of the state by which it selects the row.
// A repeat then finds no row.
func ChangesState(e *link.Effect) bool {
	if !e.IsWrite() || e.Verb != sqltext.Update {
		return false
	}
	text := sqlOf(e)
	return slices.ContainsFunc(assignments(text), func(a assignment) bool { return slices.Contains(stateColumns(text), a.column) })
}

// ChangesLockedState reports whether an update sets a state column that a read has selected under a row lock.
func ChangesLockedState(read, update *link.Effect) bool {
	if read.Kind != catalog.Read || !update.IsWrite() || update.Verb != sqltext.Update || read.Table != update.Table {
		return false
	}
	columns, rest, _ := strings.Cut(sqlOf(read), " from ")
	return strings.Contains(rest, " for update") && slices.ContainsFunc(assignments(sqlOf(update)), func(a assignment) bool {
		return isStateColumn(a.column) && strings.Contains(columns, a.column)
	})
}

// NamesKey reports whether an insert is given the value of a column that is unique
// by convention: id, order_id in orders, or an idempotency key.
func NamesKey(e *link.Effect) bool {
	m := inserted.regexp().FindStringSubmatch(sqlOf(e))
	if m == nil || containsAny(m[2], "uuid_generate", "random", "uuidv", "uuid(", "nextval", "default") {
		return false
	}
	table := e.Table[strings.LastIndexByte(e.Table, '.')+1:]
	return slices.ContainsFunc(strings.Split(m[1], ","), func(column string) bool {
		column = strings.Trim(column, " \"`")
		return column == "id" || column == strings.TrimSuffix(table, "s")+"_id" || catalog.IsKeyName(column)
	})
}
