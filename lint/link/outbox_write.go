package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file recognises the writes that go to an outbox, mostly by names: isOutboxName tests the name of
// a table, and isOutboxCode that of a function, a type or a field.

// isOutboxTable reports whether a table is named for an outbox, or is known to be one.
func (d *declarations) isOutboxTable(table string) bool {
	if table == "" {
		return false
	}
	return isOutboxName(table) || d.outboxes[table]
}

// isWrittenByOutboxCode reports whether the table of a write may hold messages, and the values
// or the function around the write are named for an outbox.
func isWrittenByOutboxCode(s *Site, e *Effect) bool {
	switch {
	case !mayHoldMessages(e.Table, s.sqlText()):
		return false
	case s.usesOutboxValue():
		return true
	case e.Table == "" || e.Verb == sqltext.Unknown: // little is known of the statement, so the function's full name counts
		return isOutboxCode(s.In.Key)
	}
	// A known statement counts only as an insert, in a method of a type that is named for an outbox.
	return e.Verb == sqltext.Insert && isOutboxCode(s.In.Recv)
}

// mayHoldMessages reports whether a table is unknown, or whether its name or its statement suggests messages
// or a relay's records. Any other table counts as state, whatever the code around it is called.
func mayHoldMessages(table string, sql effects.Value) bool {
	if table == "" {
		return true
	}
	holdsRecords := isTableNamed(table,
		"row", "record", "entry", "entries", "model", "lock", "lease", "offset", "cursor", "checkpoint")
	holdsEvents := mentions(table,
		"event", "message", "msg", "envelope", "notification", "queue", "job", "task", "pending", "outgoing", "dead", "dlq")
	return holdsRecords || holdsEvents || hasMessageColumn(sql)
}

// hasMessageColumn reports whether a constant statement names a column that is typical of an outbox.
func hasMessageColumn(sql effects.Value) bool {
	if sql.Kind != effects.Const {
		return false
	}
	text := strings.ReplaceAll(sql.Text, ".", " ") // mentions skips everything before a dot
	return mentions(text, "payload", "topic", "routing_key", "event_type", "sent_at", "published", "attempts")
}

// usesOutboxValue reports whether the receiver or an argument of a call, or one of their parts, is named for an outbox.
func (s *Site) usesOutboxValue() bool {
	involvesOutbox := func(v effects.Value) bool {
		return isOutboxValue(v) || slices.ContainsFunc(v.Parts, isOutboxValue)
	}
	return involvesOutbox(s.Recv) || slices.ContainsFunc(s.Args, involvesOutbox)
}

// isOutboxValue reports whether the type or the field of a value is named for an outbox.
func isOutboxValue(v effects.Value) bool {
	isOutboxField := v.Kind == effects.Field && isOutboxCode(v.Text)
	return isOutboxField || isOutboxCode(v.Type)
}

// InOutboxCode reports whether the sink of an effect, or a function on its call chain, is named for an outbox.
func (e *Effect) InOutboxCode() bool {
	if e.At().usesOutboxValue() {
		return true
	}
	funcs := append(e.Through(), e.At().In)
	return slices.ContainsFunc(funcs, func(f *Func) bool { return isOutboxCode(f.Key) })
}

// GuessedOutbox reports whether only the code around a write, and not its table, is named for an outbox.
// Such a table may hold state.
func (e *Effect) GuessedOutbox() bool {
	return e.Kind == catalog.Outbox && e.byName && !isOutboxName(e.Table)
}

// commitsOutboxRow reports whether the effect adds a row to an outbox in a transaction.
func (e *Effect) commitsOutboxRow() bool {
	return e.Kind == catalog.Outbox && e.InTx && !e.changesExistingRows()
}

// changesExistingRows reports whether the effect is an update or a delete.
func (e *Effect) changesExistingRows() bool {
	return e.Verb == sqltext.Update || e.Verb == sqltext.Delete
}

// outboxRowBefore returns an outbox row that a transaction committed before a publish, or nil.
// With such a row, a relay delivers the event if the publish fails.
func (f *Func) outboxRowBefore(publish *Effect) *Effect {
	if publish.InTx || publish.Site.InTx { // a transaction is still open, so the row may not be committed yet
		return nil
	}
	for _, row := range f.siteEffects(catalog.Outbox) {
		comesFirst := row.Site == publish.Site || publish.Site.Before.Has(row.Site.Index)
		if comesFirst && row.commitsOutboxRow() && Together(row, publish) {
			return row
		}
	}
	return nil
}
