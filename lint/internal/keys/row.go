package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// anyColumn stands for a column whose position is not known.
const anyColumn = -1

// row returns the origin of a column that a call gets from a store. The result of
// a write is stored state only if a repeat is known to return it again.
func (q *query) row(f *frame, call, column int) origins {
	name := f.Graph[call].Text
	read := origins{{Kind: Stable, Text: "the result of " + name, marks: marks{call: source{Frame: f, Node: call}}}}
	e := q.write(f, call)
	switch {
	case e == nil && computes(f.Sites[call].Roles[catalog.SQL].Text):
		return one(Doubtful, "a query that counts rows or generates a value")
	case e == nil || strings.HasSuffix(name, ".FirstOrCreate"):
		return read
	case q.inserts(f, call) && (f.Sites[call].InTx || f.Sites[call].In.InTx):
		return one(Doubtful, "a row that is inserted in a transaction of this attempt")
	case q.inserts(f, call):
		return origins{{Kind: made, Text: "a row that this attempt inserts", writes: []source{{Frame: f, Node: call}}}}
	case keeps(q.program.Role(e, catalog.SQL).Text, column):
		return read
	}
	return one(Doubtful, "the result of a write ("+name+"), which a repeat may change")
}

// write returns the write that a call into a library makes, or nil. If the statement is
// a parameter, the effect is that of the caller that knows it.
func (q *query) write(f *frame, call int) *link.Effect {
	s := f.Sites[call]
	if s == nil || len(s.Site.Effects) == 0 {
		return nil
	}
	for _, e := range s.Effects {
		for g := f; e.SQL.Kind != "" && g.Caller != nil && g.Caller.Sites[g.Call] != nil; g = g.Caller {
			above := g.Caller.Sites[g.Call].Effects
			if i := slices.IndexFunc(above, func(o *link.Effect) bool { return o.At() == s }); i >= 0 {
				e = above[i]
			}
		}
		if e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == link.Queue {
			return e
		}
	}
	return nil
}

// inserts reports whether a call adds a row each time.
func (q *query) inserts(f *frame, call int) bool {
	e := q.write(f, call)
	return e != nil && !e.Ignore && (e.Verb == sqltext.Insert || strings.HasSuffix(e.Sink, ".Create"))
}

// computes reports whether a query returns a value that the next attempt may not get again.
func computes(query string) bool {
	columns, _, _ := strings.Cut(sqltext.Normalize(query), " from ")
	return slices.ContainsFunc([]string{"count(", "max(", "nextval(", "now(", "current_timestamp", "random(", "uuid(", "uuid_generate", "uuidv"},
		func(function string) bool { return strings.Contains(columns, function) })
}

// keeps reports whether a statement returns a column that it does not change in an existing row.
func keeps(statement string, column int) bool {
	text := sqltext.Normalize(statement)
	i := strings.LastIndex(text, " returning ")
	if i < 0 || strings.Contains(text, sqltext.Hole) {
		return false
	}
	returned := strings.Split(strings.TrimRight(text[i+len(" returning "):], "; "), ",")
	if 0 <= column && column < len(returned) && !strings.ContainsAny(text[i:], "*(") {
		returned = returned[column : column+1]
	}
	_, changes, _ := strings.Cut(text[:i], " set ")
	changes, _, _ = strings.Cut(changes, " where ")
	return !slices.ContainsFunc(returned, func(name string) bool {
		name = unqualified(name)
		return strings.ContainsAny(name, "( ") || name == "*" && changes != "" || assigns(changes, name)
	})
}

// assigns reports whether a SET clause may give a column that has a value another one.
func assigns(clause, column string) bool {
	if strings.HasPrefix(clause, "(") { // SET (a, b) = …
		return true
	}
	for assignment := range strings.SplitSeq(clause, ",") {
		target, value, _ := strings.Cut(strings.ReplaceAll(assignment, " ", ""), "=")
		value = strings.TrimPrefix(value, "coalesce(")
		if value != "" && unqualified(target) == column && (unqualified(value) != column || strings.HasPrefix(value, "excluded.")) {
			return true
		}
	}
	return false
}

func unqualified(column string) string {
	return strings.TrimSpace(column[strings.IndexByte(column, '.')+1:])
}
