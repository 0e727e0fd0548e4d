package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file classifies the effects of a program by their part in a relay. If the SQL of an effect is not known,
// the name of the library's function decides: e.Sink is its short name, and e.Func its full name.

func isPublish(e *link.Effect) bool { return e.Kind == catalog.Publish }

func publishes(s *link.Site) bool { return slices.ContainsFunc(s.Effects, isPublish) }

// publishesAfter reports whether a publish may follow a site in the same iteration.
func publishesAfter(s *link.Site) bool {
	return slices.ContainsFunc(s.In.Sites[s.Index+1:], func(later *link.Site) bool {
		return precedesInIteration(s, later) && publishes(later)
	})
}

// isInsert reports whether a statement inserts, or a library's function is named for that.
func isInsert(e *link.Effect) bool {
	if e.Verb != sqltext.Unknown {
		return e.Verb == sqltext.Insert
	}
	return e.Kind != catalog.Read && containsAny(strings.ToLower(lastName(e.Sink)), "insert", "create", "put", "copyfrom")
}

// deletes reports whether an effect is a DELETE, or a library's method for one.
func deletes(e *link.Effect) bool {
	if e.Verb != sqltext.Unknown {
		return e.Verb == sqltext.Delete
	}
	withoutPath := e.Func[strings.LastIndexByte(e.Func, '/')+1:]
	return strings.Contains(withoutPath, "Delete")
}

// readsMany reports whether a library's function returns a list of rows, by its name.
func readsMany(e *link.Effect) bool {
	name := strings.TrimSuffix(lastName(e.Sink), "Context")
	return slices.Contains([]string{"Query", "Queryx", "Select", "Find", "All"}, name)
}

// relayReads returns the reads of event tables that a publish follows. It returns each read as an effect of
// the innermost function that reaches both the read and the publish.
func relayReads(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, f := range p.Funcs {
		if f.Library || !slices.ContainsFunc(f.Effects, isPublish) {
			continue
		}
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				if readsEvents(e) && !publishes(s) && publishesAfter(s) {
					out = append(out, e)
				}
			}
		}
	}
	return out
}

// readsEvents reports whether an effect returns the rows of an outbox or of a table that is named for events.
func readsEvents(e *link.Effect) bool {
	switch e.Kind {
	case catalog.Outbox: // a claim with UPDATE … RETURNING
		return e.Verb == sqltext.Update && isOutboxTable(e.Table) && strings.Contains(sqlOf(e), " returning ")
	case catalog.Read:
		singular := strings.TrimSuffix(e.Table, "s")
		return isOutboxTable(e.Table) || strings.HasSuffix(singular, "event")
	}
	return false
}

// isStatement reports whether an effect reads or writes a database.
func isStatement(e *link.Effect) bool {
	return e.Kind == catalog.Read || e.Kind == catalog.Outbox || e.Kind == link.Queue || e.IsWrite()
}

// precedesInIteration reports whether one site may run before another within one iteration of the loops around them.
func precedesInIteration(earlier, later *link.Site) bool { return later.Turn.Has(earlier.Index) }
