package jvm

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file recognises outbox tables, and checks that an outbox row is written in the transaction of its state.
// A row is an insert into an outbox table. State is the business data, which is in the other tables.

// messageTable matches the name of a table of messages.
const messageTable = `event|message|msg|notification|publication|outgoing|outbound`

// relayedTables returns the tables that the code uses as outboxes. Such a table has a name like "events",
// and a relay function reads its rows, publishes in a loop, and updates or deletes rows of that table only.
// The relay may leave each step to a callee.
func relayedTables(p *link.Program) (tables []string) {
	holdsMessages := regexp.MustCompile(messageTable)
	for _, f := range p.Funcs {
		writes := effectsOf(f, (*link.Effect).IsWrite)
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

// sentTables returns the tables that a function scans before it publishes in a loop.
func sentTables(f *link.Func) (tables []string) {
	publishes := effectsOf(f, func(e *link.Effect) bool { return isPublish(e) && e.InLoop })
	for _, read := range effectsOf(f, func(e *link.Effect) bool { return e.Kind == catalog.Read && !strings.HasSuffix(e.Sink, "ById") }) {
		if slices.ContainsFunc(publishes, func(publish *link.Effect) bool { return precedes(read, publish) }) {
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
		for _, write := range effectsOf(f, (*link.Effect).IsWrite) {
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

// addsOutboxRow reports whether an effect adds a row to an outbox: by an insert, or by a library's outbox call without SQL.
func (j *judge) addsOutboxRow(e *link.Effect) bool {
	if e.Kind != catalog.Outbox {
		return false
	}
	if e.Verb == sqltext.Insert || e.Verb == sqltext.Merge {
		return true
	}
	hasNoSQL := j.call(e.At()).Verb == sqltext.Unknown
	isOutboxCall := e.At().Has(catalog.Outbox)
	return hasNoSQL && isOutboxCall
}

// judgeOutboxes judges each outbox row in the innermost function that also writes state.
func (j *judge) judgeOutboxes() {
	for _, f := range j.Program.Funcs {
		judged := map[*link.Site]bool{}
		for _, row := range effectsOf(f, j.addsOutboxRow) {
			writes := writesBeside(row)
			if len(writes) > 0 && !judged[row.Site] && !isPairedInCallee(row) {
				judged[row.Site] = true
				j.judgeRow(row, writes)
			}
		}
	}
}

// writesBeside returns the writes of state that may happen with an effect, through other calls of its function.
func writesBeside(e *link.Effect) []*link.Effect {
	return effectsOf(e.Site.In, func(write *link.Effect) bool { return write.IsWrite() && link.Together(write, e) })
}

// isPairedInCallee reports whether a callee on the way to an outbox row writes state beside the row.
func isPairedInCallee(row *link.Effect) bool {
	for e := row.Next; e != nil; e = e.Next {
		isOwnCode := !e.Site.In.Dependency
		if isOwnCode && len(writesBeside(e)) > 0 {
			return true
		}
	}
	return false
}

// judgeRow requires that, for every caller, a row shares its transaction with one of the writes.
func (j *judge) judgeRow(row *link.Effect, writes []*link.Effect) {
	r := j.routine(row.Site.In)
	for _, atEntry := range []flow.TxState{flow.NoTx, flow.OpenTx} { // a read-only transaction is not meant to write
		caller, runs := r.Contexts[atEntry]
		shares := func(write *link.Effect) bool { return j.share(write, row, atEntry) }
		if !runs || slices.ContainsFunc(writes, shares) {
			continue
		}
		j.reportSeparateRow(row, writes[0], atEntry, caller)
		return
	}
	j.answerSafe(link.OutboxQuestion, row.Site, fmt.Sprintf("%s writes the outbox (%s) in the transaction of its state", display(r), row.Sink))
}

// reportSeparateRow reports a row and a write that commit separately. The parameter atEntry says whether a
// transaction is open when their function starts. The caller starts it so, and is nil for an entry point.
func (j *judge) reportSeparateRow(row, write *link.Effect, atEntry flow.TxState, caller *flow.Call) {
	r := j.routine(row.Site.In)
	f := rules.OutboxWrongHandle.At(row.Site.Pos, "%s writes the outbox (%s) and %s (%s) in separate transactions", display(r), row.Sink, write.Object(), write.Sink)
	f.Remedy = "write both in one transaction: remove REQUIRES_NEW, NOT_SUPPORTED or the asynchronous call on the way to either"
	outsideTransaction := atEntry == flow.NoTx && j.call(row.Site).Within(flow.Tx{}).State == flow.NoTx
	if outsideTransaction {
		f.Message += ": no transaction is open, so each commits alone"
		f.Remedy = "annotate " + display(r) + " with @Transactional"
		calledByLibrary := j.explainCaller(&f, r, caller)
		if calledByLibrary {
			chain := slices.Concat(write.Chain(), row.Chain())
			j.answerUndecided(link.OutboxQuestion, row.Site, f.Message+", unless the library that calls it begins one", f.Remedy, chain...)
			return
		}
	}
	j.report(f, row, write, row)
}

// maxCallers bounds the length of the call chain that a finding shows.
const maxCallers = 16

// explainCaller adds to a finding the calls that lead to a routine without a transaction.
// It reports whether those calls begin in unknown code, which may have opened a transaction.
func (j *judge) explainCaller(f *evctl.Finding, r *flow.Routine, caller *flow.Call) (unknown bool) {
	for range maxCallers {
		if isEntryPoint := caller == nil; isEntryPoint {
			return j.flow.MayBeCalledBack(r)
		}
		if raisesUnknownEvent := caller.Kind == flow.Guess; raisesUnknownEvent {
			return true
		}
		message := display(caller.In) + " calls " + display(r) + " without a transaction"
		if caller.Bypasses(r) {
			message += ": a call on this bypasses Spring's proxy, so @Transactional has no effect"
			f.Remedy = "annotate " + display(caller.In) + " with @Transactional, or move " + r.Name + " to another bean"
		}
		if hasSource(caller.In) {
			f.Related = append(f.Related, evctl.Related{Position: position(caller.In, caller.Line), Message: message})
		}
		next, runsWithoutTx := caller.In.Contexts[flow.NoTx]
		if !runsWithoutTx {
			return false
		}
		r, caller = caller.In, next
	}
	return false
}
