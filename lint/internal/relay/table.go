package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// A Cursor is a relay's query for the rows above the last one that it published.
type Cursor struct {
	Read   *link.Effect
	Column string
}

// Cursors returns the queries that are a relay's only record of progress. A relay
// that also marks its rows uses the comparison for paging, and has none.
func Cursors(p *link.Program) []Cursor {
	var out []Cursor
	for _, read := range relayReads(p) {
		column, query := cursorColumn(sqlOf(read)), origin(read)
		if column == "" || slices.ContainsFunc(out, func(c Cursor) bool { return c.Read.Site.Pos == query.Site.Pos }) {
			continue
		}
		deletes := slices.ContainsFunc(read.Site.In.Effects, func(e *link.Effect) bool {
			return e.Table == read.Table && e.Verb == sqltext.Delete && !isCleanup(sqlOf(e))
		})
		if !deletes {
			out = append(out, Cursor{query, column})
		}
	}
	return out
}

// SkipLocked returns the statements that take outbox rows in order and skip the
// locked ones, with nothing that gives each key to one relay.
func SkipLocked(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, e := range statements(p) {
		if !strings.Contains(e.Table, "outbox") && e.Kind != catalog.Outbox {
			continue
		}
		text := sqlOf(e)
		query, table := skipLockedQuery(text), e.Table
		switch {
		case query == "", onlyRemoves(text):
			continue
		case sqltext.Read(text).Verb == sqltext.Unknown: // a query builder: the clauses come in any order
			query = text
		case !strings.Contains(query, "order by"):
			continue
		default:
			table = lockedTable(query)
		}
		holdsEvents := isOutboxTable(table) || e.Kind == catalog.Outbox && table == e.Table && !strings.Contains(table, "outbox")
		if holdsEvents && !ownsKeys.regexp().MatchString(query) && !underAdvisoryLock(e.Site) {
			out = append(out, e)
		}
	}
	return out
}

// underAdvisoryLock reports whether an advisory lock is taken before a site, in
// its function or in every direct caller.
func underAdvisoryLock(s *link.Site) bool {
	unlocked := func(s *link.Site) bool {
		return !slices.ContainsFunc(s.In.Sites[:s.Index], func(before *link.Site) bool {
			return slices.ContainsFunc(before.Effects, func(e *link.Effect) bool { return isStatement(e) && strings.Contains(sqlOf(e), "advisory") })
		})
	}
	return !unlocked(s) || len(s.In.Callers) > 0 && !slices.ContainsFunc(s.In.Callers, unlocked)
}

// NeverEmptied returns one relay's read of each outbox from which no statement
// removes rows.
func NeverEmptied(p *link.Program) []*link.Effect {
	var out []*link.Effect
	seen := map[string]bool{}
	for _, read := range relayReads(p) {
		if seen[read.Table] || !isOutboxTable(read.Table) {
			continue
		}
		seen[read.Table] = true
		if !slices.ContainsFunc(statements(p), func(e *link.Effect) bool { return mayEmpty(e, read.Table) }) {
			out = append(out, origin(read))
		}
	}
	return out
}

// mayEmpty reports whether a statement may remove rows of a table. A delete from
// an unknown table may, and so may a procedure that is named for the table.
func mayEmpty(e *link.Effect, table string) bool {
	if deletes(e) && (e.Table == "" || e.Table == table || e.Verb == sqltext.Unknown && e.Kind == catalog.Outbox) {
		return true
	}
	text := sqlOf(e)
	if strings.Contains(text+e.Table, "outbox") && (e.Verb == sqltext.Call || e.Table == "" && namesCleanup(text)) {
		return true
	}
	return containsAny(text, "delete", "truncate", "drop", "partition", "run_maintenance", "retention") && sqltext.Removes(text, table)
}

// deletes reports whether an effect is a DELETE, or a library's method for one.
func deletes(e *link.Effect) bool {
	return e.Verb == sqltext.Delete || e.Verb == sqltext.Unknown && strings.Contains(e.Func[strings.LastIndexByte(e.Func, '/')+1:], "Delete")
}

// OutboxReads returns the reads by which relays take rows from an outbox.
func OutboxReads(p *link.Program) []*link.Effect {
	return slices.DeleteFunc(slices.Clone(relayReads(p)), func(read *link.Effect) bool { return !isOutboxTable(read.Table) })
}
