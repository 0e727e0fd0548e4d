package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file recognises relays. A relay reads stored messages, publishes them and records its
// progress, so its write beside a publish is no dual write:
//
//	for _, row := range unsent() { publish(row); markSent(row) }

// isRelay reports whether the function seems to be a relay. Its writes beside a publish are then
// undecided instead of unsafe, or safe if proveProgress shows that they only record progress.
// One of three signs suffices: a name that the behaviour supports, an outbox as the source
// of every publish, or a loop that publishes and marks the rows of any table.
func (f *Func) isRelay() bool {
	if f.isNamedAsRelay() && f.actsAsRelay() {
		return true
	}
	if every(f.siteEffects(catalog.Publish), f.publishesFromOutbox) {
		return true
	}
	return f.tableRelayedInLoop() != ""
}

func (f *Func) isNamedAsRelay() bool {
	name := strings.ToLower(trimImportPath(f.Key))
	return strings.Contains(name, "outbox") || strings.Contains(name, "relay")
}

// markSenders sets [Site.Sends] and [Site.Relays].
func markSenders(funcs []*Func) {
	publishes := func(e *Effect) bool {
		return e.Kind == catalog.Publish && e.Described().Notes["reply"] == "" || e.MayPublish()
	}
	starters := map[*Func]bool{}
	for _, f := range funcs {
		for _, s := range f.Sites {
			if s.Notes[note.IDField] != "" {
				s.markStart(starters)
			} else if slices.ContainsFunc(s.Effects, publishes) {
				s.Sends, s.Relays = true, s.relays()
			}
		}
	}
}

// markStart also marks the callers, since the start of a named execution has no effect that would reach them.
func (s *Site) markStart(starters map[*Func]bool) {
	s.Sends, s.Relays = true, s.relays()
	if !starters[s.In] {
		starters[s.In] = true
		for _, call := range s.In.Callers {
			call.markStart(starters)
		}
	}
}

// relays reports whether a publishing site sends stored rows, which a crash makes it send again. The site's function
// adds no row first, and takes rows from an outbox or marks them. A function that only starts a relay does not count.
func (s *Site) relays() bool {
	f := s.In
	named := f.isNamedAsRelay()
	handlesRows := false
	for _, other := range f.Sites {
		if other.isUnresolved() && other != s && (named && isStoreName(other.Iface.Name) || isOutboxCode(other.Iface.Name)) {
			handlesRows = handlesRows || s.InLoop
		}
		publishesItself := slices.ContainsFunc(other.Effects, func(e *Effect) bool { return e.isPublish() && !e.inCallback() })
		for _, e := range other.Effects {
			if e.Kind == catalog.Outbox && e.Verb == sqltext.Insert && other.Index < s.Index {
				return false
			}
			if !publishesItself && (e.How != effects.Go || s.How == effects.Go) && (e.loops <= finite || other == s) {
				handlesRows = handlesRows || e.takesOutboxRows() || named && e.writesDatabase() && e.Verb != sqltext.Insert && f.isRelay()
			}
		}
	}
	return handlesRows || s.InLoop && (f.tableRelayedInLoop() != "" || slices.ContainsFunc(s.Effects, f.recordsProgress))
}

// recordsProgress reports whether an effect is a publish after which the function marks the rows or saves a cursor.
func (f *Func) recordsProgress(e *Effect) bool {
	return e.isPublish() && e.relayLike && slices.ContainsFunc(f.writes(), func(write *Effect) bool { return f.proveProgress(write, e) != "" })
}

// actsAsRelay reports whether a function that is named like a relay also behaves like one:
// it handles stored rows, and inserts none before it publishes.
func (f *Func) actsAsRelay() bool {
	publishes := f.siteEffects(catalog.Publish)
	handlesRows := false
	for _, s := range f.Sites {
		if s.isUnresolved() && isStoreName(s.Iface.Name) { // the call has no known effects, but probably reads or marks rows
			handlesRows = true
		}
		for _, e := range s.Effects {
			if e.insertsBefore(publishes) {
				return false
			}
			handlesRows = handlesRows || e.isTypicalOfRelay(publishes)
		}
	}
	return handlesRows
}

// insertsBefore reports whether the effect inserts a new row before a publish that no callee has settled.
// An insert that only records a duplicate does not count.
func (e *Effect) insertsBefore(publishes []*Effect) bool {
	inserts := e.writesDatabase() && e.Verb == sqltext.Insert
	toleratesExistingRow := e.Ignore // as with ON CONFLICT
	if !inserts || toleratesExistingRow || isBookkeepingTable(e.Table) {
		return false
	}
	return slices.ContainsFunc(publishes, func(publish *Effect) bool { return !publish.isSettled() && precedes(e, publish) })
}

// isTypicalOfRelay reports whether the effect is a read, a write of an outbox,
// a publish in a long-running loop, or a write after one of the publishes.
func (e *Effect) isTypicalOfRelay(publishes []*Effect) bool {
	switch e.Kind {
	case catalog.Read, catalog.Outbox:
		return true
	case catalog.Publish:
		inLongRunningLoop := e.lifetime() > finite
		return inLongRunningLoop
	}
	comesEarlier := func(publish *Effect) bool { return publish.Site == e.Site || e.Site.Before.Has(publish.Site.Index) }
	return e.IsWrite() && slices.ContainsFunc(publishes, comesEarlier)
}

// publishesFromOutbox reports whether the function reads or claims the rows of an outbox before a publish,
// and neither writes state nor adds a row before it.
func (f *Func) publishesFromOutbox(publish *Effect) bool {
	earlier := f.effectsWhere(func(e *Effect) bool { return precedes(e, publish) })
	produces := func(e *Effect) bool {
		addsRow := e.Kind == catalog.Outbox && e.Verb == sqltext.Insert
		return addsRow || e.IsWrite()
	}
	return !slices.ContainsFunc(earlier, produces) && slices.ContainsFunc(earlier, (*Effect).takesOutboxRows)
}

// takesOutboxRows reports whether the effect reads the rows of an outbox, or claims them by an update or a delete.
func (e *Effect) takesOutboxRows() bool {
	switch {
	case e.Kind == catalog.Outbox:
		return e.changesExistingRows()
	case e.Kind != catalog.Read:
		return false
	case e.Table == "": // the table is unknown, so the name of the reading function decides
		return isOutboxCode(e.At().In.Key)
	}
	return isOutboxName(e.Table)
}

// relayedTables returns the tables whose rows some function relays in a loop, and that
// are named for events, messages or notifications. Such a table counts as an outbox.
func relayedTables(funcs []*Func) map[string]bool {
	tables := map[string]bool{}
	for _, f := range funcs {
		if table := f.tableRelayedInLoop(); mentions(table, "event", "message", "notification") {
			tables[table] = true
		}
	}
	return tables
}

// tableRelayedInLoop returns the table whose rows the function reads, publishes in a loop, and then changes, or "".
// The change is a delete, or an update that marks the rows as sent.
func (f *Func) tableRelayedInLoop() string {
	for _, publish := range f.siteEffects(catalog.Publish) {
		if !publish.Site.InLoop {
			continue
		}
		for _, read := range f.siteEffects(catalog.Read) {
			precedesPublish := read.Site.Index < publish.Site.Index // by the order of the sites, whatever the paths
			if read.Table != "" && precedesPublish && f.onlyMarksRows(read.Table, publish) {
				return read.Table
			}
		}
	}
	return ""
}

// onlyMarksRows reports whether there are writes beside a publish, and all follow it and change rows of the table.
func (f *Func) onlyMarksRows(table string, publish *Effect) bool {
	writes := f.effectsWhere(func(e *Effect) bool { return e.IsWrite() && Together(e, publish) })
	return every(writes, func(write *Effect) bool {
		followsPublish := write.Site.Index >= publish.Site.Index // one callee may do both
		return write.Table == table && write.Verb != sqltext.Insert && followsPublish
	})
}
