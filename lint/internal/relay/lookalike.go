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

// Lookalikes finds the writes of a program that may be outbox inserts, although linking does not take them for one.
type Lookalikes struct {
	relays    map[string]*link.Func // by the table whose rows they publish
	hasOutbox bool
	reasons   map[*link.Effect]string
}

// NewLookalikes indexes a program.
func NewLookalikes(p *link.Program) *Lookalikes {
	l := &Lookalikes{relays: map[string]*link.Func{}, reasons: map[*link.Effect]string{}}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		publishes := slices.ContainsFunc(f.Effects, isPublish)
		for _, e := range f.Effects {
			if publishes && l.relays[e.Table] == nil && takesRows(f, e) {
				l.relays[e.Table] = f
			}
			l.hasOutbox = l.hasOutbox || e.Kind == catalog.Outbox || isOutboxTable(e.Table) || len(l.relays) > 0
		}
	}
	return l
}

// takesRows reports whether a function publishes the rows of a statement, and does not see them again:
// it changes or deletes them, or reads above a position. A function that changes other state first is no relay.
func takesRows(f *link.Func, take *link.Effect) bool {
	if take.Table == "" || !isStatement(take) || isInsert(take) || slices.ContainsFunc(take.Site.Effects, isPublish) || !publishesAfter(take.Site) ||
		!slices.ContainsFunc(f.Effects, func(e *link.Effect) bool { return isPublish(e) && e.InLoop }) && !readsMany(take) {
		return false
	}
	if take.Kind != catalog.Read {
		return strings.Contains(sqlOf(take), " returning ") && readsMany(take)
	}
	marks := false
	for _, e := range f.Effects {
		if e.IsWrite() && publishesAfter(e.Site) && (e.Table != take.Table || isInsert(e)) {
			return false
		}
		marks = marks || e.IsWrite() && e.Table == take.Table && !isInsert(e) && e.Site.Index > take.Site.Index
	}
	return marks || slices.ContainsFunc(f.Effects, (*link.Effect).IsWrite) && cursorColumn(sqlOf(take)) != ""
}

// readsMany reports whether a library's function returns a list of rows, by its name.
func readsMany(e *link.Effect) bool {
	return slices.Contains([]string{"Query", "Queryx", "Select", "Find", "All"}, strings.TrimSuffix(e.Sink[strings.LastIndexByte(e.Sink, '.')+1:], "Context"))
}

// isInsert reports whether a statement inserts, or a library's function is named for that.
func isInsert(e *link.Effect) bool {
	return e.Verb == sqltext.Insert || e.Verb == sqltext.Unknown && e.Kind != catalog.Read &&
		containsAny(strings.ToLower(e.Sink[strings.LastIndexByte(e.Sink, '.')+1:]), "insert", "create", "put", "copyfrom")
}

// Named returns why a write looks like an outbox insert, or "".
func (l *Lookalikes) Named(e *link.Effect) string {
	if !mayAdd(e) {
		return ""
	}
	e = origin(e)
	if _, ok := l.reasons[e]; !ok {
		l.reasons[e] = l.reason(e)
	}
	return l.reasons[e]
}

// Possible returns why a write may fill an outbox although its table shows no sign of one, or "".
// SQL that a dependency makes is about the tables of that dependency.
func (l *Lookalikes) Possible(e *link.Effect) string {
	switch {
	case !mayAdd(e) || origin(e).Site.In.Dependency:
	case l.hasOutbox && e.Table == "" && (e.Kind == catalog.Query || e.Verb == sqltext.Insert):
		return "its table is not known"
	case e.IsWrite() && !namesReceived(e.Table) && e.InOutboxCode():
		return "the code around it is named for an outbox"
	}
	return ""
}

// mayAdd reports whether a write may add a row. A sink or a directive that declares a write says that it is no outbox insert.
func mayAdd(e *link.Effect) bool {
	if !e.IsWrite() && !e.MayWrite() || e.SQL.Kind == effects.Param || e.Verb != sqltext.Insert && e.Verb != sqltext.Unknown {
		return false
	}
	return !e.At().Configured && e.Sink != e.Func && !containsAny(e.Sink[strings.LastIndexByte(e.Sink, '.')+1:], "Update", "Delete", "Remove")
}

func (l *Lookalikes) reason(e *link.Effect) string {
	switch {
	case l.relays[e.Table] != nil:
		return fmt.Sprintf("%s publishes the rows of %s", l.relays[e.Table].Display(), e.Table)
	case e.MayWrite() && namesEvents(e.Sink[strings.IndexByte(e.Sink, '.')+1:]), e.Table == "" && !e.MayWrite() && namesEvents(e.Site.In.Name):
		return "its function is named for events"
	case e.Verb != sqltext.Insert && namesEvents(e.Table):
		return e.Table + " is named for events"
	case e.Verb != sqltext.Insert || namesReceived(e.Table):
		return ""
	}
	text := sqlOf(e)
	if strings.Contains(text, "payload") && containsAny(text, "topic", "aggregate", "event_type", "routing_key") ||
		namesEvents(e.Table) && (!strings.Contains(text, "(") || containsAny(text, "payload", "data", "body", "content", "topic", "aggregate", "event_type")) {
		return e.Object() + " has the columns of an outbox"
	}
	if slices.ContainsFunc(e.Site.Args, holdsEvent) {
		return "it stores a value whose type is named for an event"
	}
	return ""
}

// holdsEvent reports whether a value is an event by its type, or a library's encoding of one.
func holdsEvent(v effects.Value) bool {
	return strings.HasSuffix(v.Type, "Event") || v.Kind == effects.Unknown && slices.ContainsFunc(v.Parts, holdsEvent)
}

func namesEvents(name string) bool {
	name = strings.ToLower(name)
	return containsAny(name, "event", "outbox", "outgoing", "unsent", "unpublished", "enqueue", "publish") && !namesReceived(name)
}

func namesReceived(name string) bool {
	return containsAny(name, "inbox", "processed", "consumed", "received", "dedup", "audit") || IsOwnTable(name)
}
