package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file finds faults in how a relay reads and empties its table.

// A Cursor is a relay's query for the rows above the last one that it published.
type Cursor struct {
	Read   *link.Effect
	Column string
}

// Cursors returns the queries, such as … WHERE id > $1 ORDER BY id, that are a relay's only record of progress.
// A relay that also marks its rows uses the comparison for paging, and has no cursor.
func Cursors(p *link.Program) []Cursor {
	var out []Cursor
	for _, read := range relayReads(p) {
		column := cursorColumn(sqlOf(read))
		query := whereTextIsSupplied(read)
		isListed := slices.ContainsFunc(out, func(c Cursor) bool { return c.Read.Site.Pos == query.Site.Pos })
		if column != "" && !isListed && !deletesPublished(read) {
			out = append(out, Cursor{Read: query, Column: column})
		}
	}
	return out
}

// deletesPublished reports whether the function of a relay's read deletes rows of that table, other than in a cleanup.
func deletesPublished(read *link.Effect) bool {
	return slices.ContainsFunc(read.Site.In.Effects, func(e *link.Effect) bool {
		return e.Table == read.Table && e.Verb == sqltext.Delete && !isCleanup(sqlOf(e))
	})
}

// SkipLocked returns the statements that take outbox rows with ORDER BY … SKIP LOCKED, so that two relays may publish
// the events of one key out of order. It leaves out statements that divide the keys among relays, as by a shard
// column, or that run under an advisory lock.
func SkipLocked(p *link.Program) []*link.Effect {
	var out []*link.Effect
	for _, e := range statements(p) {
		if !strings.Contains(e.Table, "outbox") && e.Kind != catalog.Outbox {
			continue
		}
		query, table, ok := orderedSkipLocked(e)
		if !ok {
			continue
		}
		// Package link may classify a table as an outbox although its name does not say so.
		isOutboxByUse := e.Kind == catalog.Outbox && table == e.Table && !strings.Contains(table, "outbox")
		holdsEvents := isOutboxTable(table) || isOutboxByUse
		if !holdsEvents {
			continue
		}
		dividesKeysAmongRelays := ownsKeys.regexp().MatchString(query)
		if !dividesKeysAmongRelays && !underAdvisoryLock(e.Site) {
			out = append(out, e)
		}
	}
	return out
}

// orderedSkipLocked returns the query by which a statement takes rows in order with SKIP LOCKED, and the locked table.
func orderedSkipLocked(e *link.Effect) (query, table string, ok bool) {
	text := sqlOf(e)
	query = skipLockedQuery(text)
	switch {
	case query == "", onlyRemoves(text):
		return "", "", false
	case sqltext.Read(text).Verb == sqltext.Unknown: // a query builder: the clauses come in any order
		return text, e.Table, true
	case !strings.Contains(query, "order by"):
		return "", "", false
	}
	return query, lockedTable(query), true
}

// underAdvisoryLock reports whether an advisory lock is taken before a site, in
// its function or in every direct caller.
func underAdvisoryLock(s *link.Site) bool {
	if followsAdvisoryLock(s) {
		return true
	}
	for _, call := range s.In.Callers {
		if !followsAdvisoryLock(call) {
			return false
		}
	}
	return len(s.In.Callers) > 0
}

func followsAdvisoryLock(s *link.Site) bool {
	locks := func(e *link.Effect) bool { return isStatement(e) && strings.Contains(sqlOf(e), "advisory") }
	earlier := s.In.Sites[:s.Index]
	return slices.ContainsFunc(earlier, func(other *link.Site) bool { return slices.ContainsFunc(other.Effects, locks) })
}

// NeverEmptied finds the outbox tables from which no statement removes rows. For each, it returns one read by a relay.
func NeverEmptied(p *link.Program) []*link.Effect {
	var out []*link.Effect
	seen := map[string]bool{}
	for _, read := range relayReads(p) {
		if seen[read.Table] || !isOutboxTable(read.Table) {
			continue
		}
		seen[read.Table] = true
		if !slices.ContainsFunc(statements(p), func(e *link.Effect) bool { return mayEmpty(e, read.Table) }) {
			out = append(out, whereTextIsSupplied(read))
		}
	}
	return out
}

// mayEmpty reports whether a statement may remove rows of a table. A delete from
// an unknown table may, and so may a procedure that is named for the table.
func mayEmpty(e *link.Effect, table string) bool {
	// An outbox effect without known SQL is assumed to use any outbox table.
	isOutboxMethod := e.Verb == sqltext.Unknown && e.Kind == catalog.Outbox
	mayUseTable := e.Table == "" || e.Table == table || isOutboxMethod
	if deletes(e) && mayUseTable {
		return true
	}
	text := sqlOf(e)
	runsCleanup := e.Table == "" && namesCleanup(text) // SELECT prune_outbox()
	runsProcedure := e.Verb == sqltext.Call || runsCleanup
	if runsProcedure && strings.Contains(text+e.Table, "outbox") {
		return true
	}
	hasRemovalWord := containsAny(text, "delete", "truncate", "drop", "partition", "run_maintenance", "retention")
	return hasRemovalWord && sqltext.Removes(text, table)
}

// OutboxReads returns the reads by which relays take rows from an outbox.
func OutboxReads(p *link.Program) []*link.Effect {
	return slices.DeleteFunc(slices.Clone(relayReads(p)), func(read *link.Effect) bool { return !isOutboxTable(read.Table) })
}
