package link

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
)

// This file recognises how a relay records its progress: it marks or deletes the rows, or it saves a cursor.

// drainedTables returns the tables whose rows the function takes before a publish and does not take again,
// because of a write or a cursor. The name "" stands for an outbox whose table is unknown.
func (f *Func) drainedTables(publishes []*Effect) []string {
	var tables []string
	accesses := slices.Concat(f.siteEffects(catalog.Read), f.siteEffects(catalog.Outbox))
	for _, take := range accesses {
		comesLater := func(publish *Effect) bool { return precedes(take, publish) }
		if take.Verb == sqltext.Insert || !slices.ContainsFunc(publishes, comesLater) {
			continue
		}
		if i := slices.IndexFunc(accesses, func(e *Effect) bool { return e.marksRowsOf(take) }); i >= 0 {
			tables = append(tables, accesses[i].Table)
		} else if take.sqlWords().cursorColumn() != "" {
			tables = append(tables, take.Table)
		}
	}
	return tables
}

// marksRowsOf reports whether the effect changes the outbox rows that an earlier effect took.
// One statement does both if it has a RETURNING clause.
func (e *Effect) marksRowsOf(take *Effect) bool {
	changesOutbox := e.Kind == catalog.Outbox && e.Verb != sqltext.Insert
	sameTable := e.Table == take.Table || take.Table == ""
	if !changesOutbox || !sameTable {
		return false
	}
	if e == take {
		return slices.Contains(e.sqlWords(), "returning")
	}
	return e.Site.Index > take.Site.Index
}

// readsBefore returns the reads of the function that precede an effect.
func (f *Func) readsBefore(later *Effect) []*Effect {
	return f.effectsWhere(func(e *Effect) bool { return e.Kind == catalog.Read && precedes(e, later) })
}

// savesCursor reports whether all writes beside a publish follow it, and may save the position of a relay.
// Such a write is an update after a read above a cursor, or goes to a table that is named for positions.
func (f *Func) savesCursor(publish *Effect) bool {
	hasCursor := func(read *Effect) bool { return read.sqlWords().cursorColumn() != "" }
	readsAboveCursor := slices.ContainsFunc(f.readsBefore(publish), hasCursor)
	writes := slices.DeleteFunc(f.writes(), func(e *Effect) bool { return e.unknownSQL || !Together(e, publish) })
	return every(writes, func(write *Effect) bool {
		if !precedes(publish, write) {
			return false
		}
		movesCursor := readsAboveCursor && len(write.sqlWords().assignedColumns()) > 0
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
	readsWrittenTable := slices.ContainsFunc(reads, func(read *Effect) bool { return read.Table == write.Table })
	for _, read := range reads {
		words := read.sqlWords()
		if read.Table == write.Table {
			if write.Verb == sqltext.Delete || slices.ContainsFunc(assigned, words.filtersBy) {
				return "a relay publishes rows of " + read.Table + " and then marks them"
			}
			continue
		}
		cursor := words.cursorColumn()
		if cursor == "" || len(assigned) == 0 {
			continue
		}
		assignsCursor := slices.Contains(assigned, cursor) || slices.Contains(assigned, "last_"+cursor)
		if assignsCursor || readsWrittenTable {
			return "a relay publishes rows of " + read.Table + " in order and then saves its position in " + write.Table
		}
	}
	return ""
}
