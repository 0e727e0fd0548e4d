package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file recognises outbox tables by the code that sends their rows.

// messageTable matches the name of a table of messages.
const messageTable = `event|message|msg|notification|publication|outgoing|outbound`

// relayedTables returns the tables that the code uses as outboxes. Such a table has a name like "events",
// and a relay function reads its rows, publishes in a loop, and updates or deletes rows of that table only.
// The relay may leave each step to a callee.
func (j *Judge) relayedTables() (tables []string) {
	holdsMessages := regexp.MustCompile(messageTable)
	for _, f := range j.Funcs {
		writes := EffectsOf(f, (*link.Effect).IsWrite)
		if len(writes) == 0 || !holdsMessages.MatchString(writes[0].Table) {
			continue
		}
		table := writes[0].Table
		// A relay only marks or deletes the rows of its table. Any other write changes state.
		changesState := func(e *link.Effect) bool { return e.Table != table || e.Verb == sqltext.Insert }
		if !slices.ContainsFunc(writes, changesState) && slices.Contains(sentTables(f), table) {
			tables = append(tables, table)
		}
	}
	return tables
}

// stateTables returns the tables that hold state, although a relay here or in link makes them look like outboxes.
func (j *Judge) stateTables(relayed []string) []string {
	tables := slices.Clone(relayed)
	for _, f := range j.Funcs {
		for _, row := range EffectsOf(f, func(e *link.Effect) bool { return e.Kind == catalog.Outbox && e.Table != "" }) {
			tables = append(tables, row.Table)
		}
	}
	slices.Sort(tables)
	return slices.DeleteFunc(slices.Compact(tables), func(table string) bool {
		isDeclared := strings.Contains(table, "outbox") || slices.Contains(j.pkg.Outboxes, table)
		return isDeclared || !j.holdsState(table)
	})
}

// holdsState reports whether some function writes only a table beside a publish, and nothing marks a row as sent.
// Such a function uses the table for state, and its dual write would pass if the table counted as an outbox.
func (j *Judge) holdsState(table string) bool {
	isWrite := func(e *link.Effect) bool { return e.IsWrite() || e.Kind == catalog.Outbox }
	changesRow := func(e *link.Effect) bool { return isWrite(e) && e.Table == table && e.Verb != sqltext.Insert }
	relays := map[*Routine]bool{}
	for _, f := range j.Funcs {
		relays[j.Routine(f)] = EffectsOf(f, changesRow) != nil && EffectsOf(f, IsPublish) != nil
	}
	for _, f := range j.Funcs {
		for _, publish := range EffectsOf(f, IsPublish) {
			writes := EffectsOf(f, func(e *link.Effect) bool { return isWrite(e) && link.Together(e, publish) })
			writesOnlyTable := writes != nil && !slices.ContainsFunc(writes, func(e *link.Effect) bool { return e.Table != table })
			marks := EffectsOf(f, func(e *link.Effect) bool { return changesRow(e) && !Precedes(e, publish) })
			wakesRelay := slices.ContainsFunc(j.Call(publish.At()).Targets, func(job *Routine) bool { return relays[job] })
			if writesOnlyTable && marks == nil && !wakesRelay {
				return true
			}
		}
	}
	return false
}

// sentTables returns the tables that a function scans before it publishes in a loop.
func sentTables(f *link.Func) (tables []string) {
	publishes := EffectsOf(f, func(e *link.Effect) bool { return IsPublish(e) && e.InLoop })
	for _, read := range EffectsOf(f, func(e *link.Effect) bool { return e.Kind == catalog.Read && !strings.HasSuffix(e.Sink, "ById") }) {
		if slices.ContainsFunc(publishes, func(publish *link.Effect) bool { return Precedes(read, publish) }) {
			tables = append(tables, read.Table)
		}
	}
	return tables
}

// resentTables returns the tables that may be outboxes with a relay in two parts: one function
// sends the rows, and another, such as the handler of a confirmation, updates or deletes them.
func resentTables(p *link.Program) map[string]bool {
	holdsMessages := regexp.MustCompile(messageTable)
	changed, resent := map[string]bool{}, map[string]bool{}
	for _, f := range p.Funcs {
		for _, write := range EffectsOf(f, (*link.Effect).IsWrite) {
			changed[write.Table] = changed[write.Table] || !isInsert(write)
		}
	}
	for _, f := range p.Funcs {
		for _, table := range sentTables(f) {
			resent[table] = changed[table] && holdsMessages.MatchString(table)
		}
	}
	return resent
}

// AddsOutboxRow reports whether an effect adds a row to an outbox: by an insert, or by a library's outbox call without SQL.
func (j *Judge) AddsOutboxRow(e *link.Effect) bool {
	if e.Kind != catalog.Outbox {
		return false
	}
	if e.Verb == sqltext.Insert || e.Verb == sqltext.Merge {
		return true
	}
	hasNoSQL := j.Call(e.At()).Verb == sqltext.Unknown
	isOutboxCall := e.At().Has(catalog.Outbox)
	return hasNoSQL && isOutboxCall
}
