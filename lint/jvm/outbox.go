package jvm

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file checks that an outbox row is written in the transaction of its state.
// A row is an insert into an outbox table. State is the business data, which is in the other tables.

// judgeOutboxes judges each outbox row in the innermost function that also writes state.
func (j *jvmJudge) judgeOutboxes() {
	for _, f := range j.Funcs {
		judged := map[*link.Site]bool{}
		for _, row := range judge.EffectsOf(f, j.AddsOutboxRow) {
			writes := judge.WritesBeside(row)
			if len(writes) > 0 && !judged[row.Site] && !isPairedInCallee(row) {
				judged[row.Site] = true
				j.judgeRow(row, writes)
			}
		}
	}
}

// isPairedInCallee reports whether a callee on the way to an outbox row writes state beside the row.
func isPairedInCallee(row *link.Effect) bool {
	for e := row.Next; e != nil; e = e.Next {
		isOwnCode := !e.Site.In.Dependency
		if isOwnCode && len(judge.WritesBeside(e)) > 0 {
			return true
		}
	}
	return false
}

// judgeRow requires that, for every caller, a row shares its transaction with one of the writes.
func (j *jvmJudge) judgeRow(row *link.Effect, writes []*link.Effect) {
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
	j.AnswerSafe(link.OutboxQuestion, row.Site, fmt.Sprintf("%s writes the outbox (%s) in the transaction of its state", display(r), row.Sink))
}

// reportSeparateRow reports a row and a write that commit separately. The parameter atEntry says whether a
// transaction is open when their function starts. The caller starts it so, and is nil for an entry point.
func (j *jvmJudge) reportSeparateRow(row, write *link.Effect, atEntry flow.TxState, caller *flow.Call) {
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
			j.AnswerUndecided(link.OutboxQuestion, row.Site, f.Message+", unless the library that calls it begins one", f.Remedy, chain...)
			return
		}
	}
	j.Report(f, row, write, row)
}

// maxCallers bounds the length of the call chain that a finding shows.
const maxCallers = 16

// explainCaller adds to a finding the calls that lead to a routine without a transaction.
// It reports whether those calls begin in unknown code, which may have opened a transaction.
func (j *jvmJudge) explainCaller(f *evctl.Finding, r *flow.Routine, caller *flow.Call) (unknown bool) {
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
