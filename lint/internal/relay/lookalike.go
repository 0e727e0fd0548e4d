package relay

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// This file finds lookalikes: writes that may be outbox inserts, but are not known to be. The evidence is strong
// ([Lookalikes.Named]) or weak ([Lookalikes.Possible]).

// Lookalikes finds the writes of a program that may be outbox inserts, although package link does not classify them so.
type Lookalikes struct {
	relays    map[string]*link.Func   // maps a table to the function that publishes its rows
	hasOutbox bool                    // the program has an outbox table or a relay
	reasons   map[*link.Effect]string // caches the results of Named
}

// NewLookalikes indexes a program.
func NewLookalikes(p *link.Program) *Lookalikes {
	l := &Lookalikes{relays: map[string]*link.Func{}, reasons: map[*link.Effect]string{}}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		mayRelay := slices.ContainsFunc(f.Effects, isPublish)
		for _, e := range f.Effects {
			if mayRelay && l.relays[e.Table] == nil && relaysRows(f, e) {
				l.relays[e.Table] = f
				l.hasOutbox = true
			}
			if e.Kind == catalog.Outbox || isOutboxTable(e.Table) {
				l.hasOutbox = true
			}
		}
	}
	return l
}

// relaysRows reports whether a function is a relay for the rows that the statement fetch returns. A relay publishes
// the rows, and does not see them again: it changes or deletes them, or reads above a stored position.
// A function that makes any other write before a publish is no relay.
func relaysRows(f *link.Func, fetch *link.Effect) bool {
	if !feedsPublishes(f, fetch) {
		return false
	}
	if fetch.Kind != catalog.Read { // UPDATE or DELETE … RETURNING fetches and marks in one statement
		return strings.Contains(sqlOf(fetch), " returning ") && readsMany(fetch)
	}
	return recordsProgress(f, fetch)
}

// recordsProgress reports whether the writes of a function keep a read from returning its rows again.
// It returns false if a write that does not change those rows precedes a publish.
func recordsProgress(f *link.Func, fetch *link.Effect) bool {
	var hasWrite, marksRows bool
	for _, e := range f.Effects {
		if !e.IsWrite() {
			continue
		}
		hasWrite = true
		changesRows := e.Table == fetch.Table && !isInsert(e)
		if !changesRows && publishesAfter(e.Site) {
			return false
		}
		if changesRows && e.Site.Index > fetch.Site.Index {
			marksRows = true
		}
	}
	if marksRows {
		return true
	}
	// Without a mark, the query must read above a position, and some write must be able to store that position.
	return hasWrite && cursorColumn(sqlOf(fetch)) != ""
}

// feedsPublishes reports whether a statement may return several rows of a known table, and a publish follows it.
func feedsPublishes(f *link.Func, e *link.Effect) bool {
	if e.Table == "" || !isStatement(e) || isInsert(e) {
		return false
	}
	if publishes(e.Site) || !publishesAfter(e.Site) {
		return false
	}
	isPublishInLoop := func(other *link.Effect) bool { return isPublish(other) && other.InLoop }
	return readsMany(e) || slices.ContainsFunc(f.Effects, isPublishInLoop)
}

// Named returns the evidence that a write is an outbox insert, or "". The evidence is a name, the columns,
// or a relay that publishes the rows of the table.
func (l *Lookalikes) Named(e *link.Effect) string {
	if !mayAdd(e) {
		return ""
	}
	e = whereTextIsSupplied(e)
	if _, ok := l.reasons[e]; !ok {
		l.reasons[e] = l.reason(e)
	}
	return l.reasons[e]
}

// Possible returns a weaker reason than Named does: why a write cannot be ruled out as an outbox insert, or "".
// It returns "" for SQL that a dependency supplies, because that SQL uses the dependency's own tables.
func (l *Lookalikes) Possible(e *link.Effect) string {
	if !mayAdd(e) || whereTextIsSupplied(e).Site.In.Dependency {
		return ""
	}
	mayInsert := e.Kind == catalog.Query || e.Verb == sqltext.Insert
	switch {
	case l.hasOutbox && e.Table == "" && mayInsert:
		return "its table is not known"
	case e.IsWrite() && !namesReceived(e.Table) && e.InOutboxCode():
		return "the code around it is named for an outbox"
	}
	return ""
}

// mayAdd reports whether a write may add a row to an outbox. A call that the configuration or a directive
// declares as a plain write does not.
func mayAdd(e *link.Effect) bool {
	mayWrite := e.IsWrite() || e.MayWrite()
	mayInsert := e.Verb == sqltext.Insert || e.Verb == sqltext.Unknown
	callerSuppliesSQL := e.SQL.Kind == effects.Param
	if !mayWrite || !mayInsert || callerSuppliesSQL {
		return false
	}
	sinkIsCallee := e.Sink == e.Func // link gives both fields one name if it attaches the effect to the callee itself
	isDeclared := e.At().Configured || sinkIsCallee
	changesExistingRows := containsAny(lastName(e.Sink), "Update", "Delete", "Remove")
	return !isDeclared && !changesExistingRows
}

// reason is Named without the cache, for an effect in the function that supplies its text.
func (l *Lookalikes) reason(e *link.Effect) string {
	hasUnknownSQL := e.Verb != sqltext.Insert // mayAdd has excluded all other verbs
	switch {
	case l.relays[e.Table] != nil:
		return fmt.Sprintf("%s publishes the rows of %s", l.relays[e.Table].Display(), e.Table)
	case functionNamesEvents(e):
		return "its function is named for events"
	case hasUnknownSQL && namesEvents(e.Table):
		return e.Table + " is named for events"
	case hasUnknownSQL || namesReceived(e.Table): // the signs below count only for a known INSERT, and not for an inbox
		return ""
	case hasOutboxColumns(e):
		return e.Object() + " has the columns of an outbox"
	case slices.ContainsFunc(e.Site.Args, holdsEvent):
		return "it stores a value whose type is named for an event"
	}
	return ""
}

// functionNamesEvents reports whether the callee of a possible write, or the function around a write
// to an unknown table, is named for events.
func functionNamesEvents(e *link.Effect) bool {
	if e.MayWrite() {
		withoutPackage := e.Sink[strings.IndexByte(e.Sink, '.')+1:]
		return namesEvents(withoutPackage)
	}
	return e.Table == "" && namesEvents(e.Site.In.Name)
}

// hasOutboxColumns reports whether an insert has a payload and a destination. In a table that is named
// for events, one such column is enough, and so is an insert without a list of columns.
func hasOutboxColumns(insert *link.Effect) bool {
	text := sqlOf(insert)
	if strings.Contains(text, "payload") && containsAny(text, "topic", "aggregate", "event_type", "routing_key") {
		return true
	}
	if !namesEvents(insert.Table) {
		return false
	}
	listsColumns := strings.Contains(text, "(")
	return !listsColumns || containsAny(text, "payload", "data", "body", "content", "topic", "aggregate", "event_type")
}

// holdsEvent reports whether a value is an event by its type, or a library's encoding of one.
func holdsEvent(v effects.Value) bool {
	if strings.HasSuffix(v.Type, "Event") {
		return true
	}
	return v.Kind == effects.Unknown && slices.ContainsFunc(v.Parts, holdsEvent)
}
