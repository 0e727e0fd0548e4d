package link

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
)

// This file recognises how a relay records its progress: it marks or deletes the rows, or it saves a cursor.
// drainedTables finds the tables that have a relay. savesCursor is a guess about all writes beside
// a publish, for which a table's name may suffice. proveProgress judges one write, from its SQL.

// drainedTables returns the tables that the function drains as a relay: it fetches rows, publishes,
// and avoids a second fetch of those rows by a mark, a delete or a cursor.
// The name "" stands for an outbox whose table is unknown.
func (f *Func) drainedTables(publishes []*Effect) []string {
	var tables []string
	// To fetch is to get rows from the database. A write of an outbox may do so too, as in UPDATE … RETURNING.
	accesses := slices.Concat(f.siteEffects(catalog.Read), f.siteEffects(catalog.Outbox))
	for _, fetch := range accesses {
		followsFetch := func(publish *Effect) bool { return precedes(fetch, publish) }
		if fetch.Verb == sqltext.Insert || !slices.ContainsFunc(publishes, followsFetch) {
			continue
		}
		marksFetchedRows := func(e *Effect) bool { return e.marksRowsOf(fetch) }
		if i := slices.IndexFunc(accesses, marksFetchedRows); i >= 0 {
			tables = append(tables, accesses[i].Table)
		} else if fetch.sqlWords().cursorColumn() != "" {
			tables = append(tables, fetch.Table)
		}
	}
	return tables
}

// marksRowsOf reports whether the effect changes the outbox rows that an earlier effect fetched.
// One statement does both if it has a RETURNING clause.
func (e *Effect) marksRowsOf(fetch *Effect) bool {
	changesOutbox := e.Kind == catalog.Outbox && e.Verb != sqltext.Insert
	mayBeSameTable := e.Table == fetch.Table || fetch.Table == "" // the fetched table may be unknown
	if !changesOutbox || !mayBeSameTable {
		return false
	}
	if e == fetch {
		return slices.Contains(e.sqlWords(), "returning")
	}
	// The order of the sites decides, whatever the paths. The test of precedes differs in two ways: it needs
	// a successful path within one iteration, and it accepts two effects of one site in either order.
	followsFetch := e.Site.Index > fetch.Site.Index
	return followsFetch
}

// readsBefore returns the reads of the function that precede an effect.
func (f *Func) readsBefore(later *Effect) []*Effect {
	return f.effectsWhere(func(e *Effect) bool { return e.Kind == catalog.Read && precedes(e, later) })
}

// savesCursor reports whether every write beside a publish follows it, and may save the position of a relay.
// A write qualifies by the name of its table, or as an update after a read with a cursor:
//
//	SELECT … FROM events WHERE id > $1 ORDER BY id
//	(publish)
//	UPDATE relays SET last_id = $1
//
// If no known write stands beside the publish, the result is true.
func (f *Func) savesCursor(publish *Effect) bool {
	hasCursor := func(read *Effect) bool { return read.sqlWords().cursorColumn() != "" }
	readsByCursor := slices.ContainsFunc(f.readsBefore(publish), hasCursor)
	// A query with unknown SQL is left out, because it may only read.
	writes := slices.DeleteFunc(f.writes(), func(e *Effect) bool { return e.unknownSQL || !Together(e, publish) })
	return every(writes, func(write *Effect) bool {
		if !precedes(publish, write) {
			return false
		}
		movesCursor := readsByCursor && len(write.sqlWords().assignedColumns()) > 0
		return movesCursor || isTableNamed(write.Table, "checkpoint", "cursor", "offset", "watermark")
	})
}

// proveProgress explains how a write after a publish only records the relay's progress, or returns "".
// A crash before such a write repeats the publish, and loses nothing.
func (f *Func) proveProgress(write, publish *Effect) string {
	if !precedes(publish, write) || write.Table == "" {
		return ""
	}
	reads := f.readsBefore(publish)
	assigned := write.sqlWords().assignedColumns()

	// The write deletes the rows, or assigns a column by which the read filters.
	hidesRows := func(read *Effect) bool {
		return write.Verb == sqltext.Delete || slices.ContainsFunc(assigned, read.sqlWords().filtersBy)
	}
	// A relay loads its position from the table in which it saves that position, whatever the column's name:
	//
	//	SELECT pos FROM relays
	//	SELECT … FROM events WHERE id > $1 ORDER BY id
	//	UPDATE relays SET pos = $1 -- after the publish
	//
	// This is an approximation, which prefers a missed finding to a false one. The values are not
	// followed, so an update of any other table that was read before the publish passes too.
	mayHaveLoadedCursor := slices.ContainsFunc(reads, func(read *Effect) bool { return read.Table == write.Table })
	// The write assigns a column that is named for the read's cursor, or updates the table that the cursor may come from.
	advancesCursor := func(read *Effect) bool {
		cursor := read.sqlWords().cursorColumn()
		if cursor == "" || len(assigned) == 0 {
			return false
		}
		return slices.Contains(assigned, cursor) || slices.Contains(assigned, "last_"+cursor) || mayHaveLoadedCursor
	}
	for _, read := range reads {
		sameTable := read.Table == write.Table
		switch {
		case sameTable && hidesRows(read):
			return "a relay publishes rows of " + read.Table + " and then marks them"
		case !sameTable && advancesCursor(read):
			return "a relay publishes rows of " + read.Table + " in order and then saves its position in " + write.Table
		}
	}
	return ""
}
