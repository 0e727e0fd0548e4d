package jvm

import (
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the transaction of an effect, by following the effect's call chain.
// A calling context is a transaction state (none, read-only or open) in which a function may start.

// txOf returns the transaction of an effect when its function runs in a state. A transaction that
// a callee begins is identified by the function's call site, so that two calls of one callee give two transactions.
func (j *jvmJudge) txOf(e *link.Effect, state flow.TxState) flow.Tx {
	site, tx := e.Site, flow.Tx{State: state}
	atSite := j.call(site).Within(tx)
	for ; judge.IsInCallee(e); e = e.Next {
		tx = j.call(e.Site).Enter(tx, j.callee(e))
	}
	tx = j.call(e.Site).Within(tx)
	if begunByCallee := tx != atSite && tx.State != flow.NoTx; begunByCallee {
		tx.Start = site
	}
	return tx
}

// IsInTransaction reports whether a publish always happens while the transaction of a write is open.
// The write is followed down its chain, because a callee may begin and commit a transaction of its own around it.
// The publish is not: the transaction at its call stays open until the call returns, whatever a callee begins.
func (j *jvmJudge) IsInTransaction(write, publish *link.Effect) bool {
	if j.anyCall(publish, (*flow.Call).Detaches) {
		return false
	}
	for state := range j.routine(publish.Site.In).Contexts {
		tx := j.txOf(write, state)
		atPublish := j.call(publish.Site).Within(flow.Tx{State: state})
		if tx.State == flow.NoTx || tx != atPublish {
			return false
		}
	}
	return true
}

// Protects reports whether a row and a write are in one transaction in every calling context.
func (j *jvmJudge) Protects(row, write, _ *link.Effect) bool {
	for state := range j.routine(write.Site.In).Contexts {
		if !j.share(write, row, state) {
			return false
		}
	}
	return true
}

// share reports whether two effects are in one transaction, given the transaction state at the entry of their function.
// It first descends the calls that both effects have in common, because txOf
// would take all transactions that begin below one call for the same one.
func (j *jvmJudge) share(a, b *link.Effect, state flow.TxState) bool {
	tx := flow.Tx{State: state}
	for inSameCallee(a, b) {
		tx = j.call(a.Site).Enter(tx, j.callee(a))
		a, b = a.Next, b.Next
	}
	first := j.txOf(a, tx.State)
	return first.State != flow.NoTx && first == j.txOf(b, tx.State)
}

// inSameCallee reports whether the call chains of two effects continue through one call into one callee.
func inSameCallee(a, b *link.Effect) bool {
	return a.Site == b.Site && judge.IsInCallee(a) && judge.IsInCallee(b) && a.Next.Site.In == b.Next.Site.In
}
