package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds the sites that run inside a transaction (Site.InTx). It counts the begins and the ends along each
// path, and does not tell one transaction from another. The exception is the shared transaction, which the
// idempotency middleware of pavedroad holds for a whole request.

// A txState holds the transactions that may be open at a point of a function.
type txState struct {
	open    int  // the number of transactions that began and did not end
	shared  bool // the transaction of pavedroad's middleware is open; it does not nest
	pending Set  // the sites since the last begin or end; they ran in a transaction if a commit follows without a begin
}

// join merges the state of another path into t. A transaction counts as open if it is open on either path.
func (t *txState) join(other txState) {
	t.open = max(t.open, other.open)
	t.shared = t.shared || other.shared
	t.pending.union(other.pending)
}

// apply marks a site that runs in a transaction, and updates the state by the site's effects.
func (t *txState) apply(s *Site) {
	// The order matters: a site that commits or first begins the shared transaction does not run inside it.
	commitsShared := s.hasSharedTxEffect(catalog.Commit)
	if commitsShared {
		t.shared = false
	}
	if t.open > 0 || t.shared {
		s.InTx = true
	}
	if !commitsShared && s.hasSharedTxEffect(catalog.Begin) {
		t.shared = true
	}
	switch s.txStep() {
	case txBegin:
		t.open++
		t.pending = nil
	case txCommit:
		if t.open == 0 { // the begin is hidden, as in uow.Save(order); uow.Commit()
			t.markPending(s.In)
		}
		t.end()
	case txRollback:
		if s.How != effects.Deferred { // defer tx.Rollback() leaves the transaction open until the function returns
			t.end()
		}
	}
	t.pending.add(s.Index)
}

func (t *txState) end() {
	t.open = max(t.open-1, 0)
	t.pending = nil
}

// markPending marks the pending sites of a function as running in a transaction.
func (t *txState) markPending(f *Func) {
	for i, s := range f.Sites {
		if t.pending.Has(i) {
			s.InTx = true
		}
	}
}

// A txStep is the change that a call makes to the transactions of its caller.
type txStep int

const (
	noTxStep txStep = iota
	txBegin
	txCommit
	txRollback
)

// txStep returns the step that the site takes. A callee that both begins and commits takes none.
// The effects of callbacks do not count, and apply tracks the shared transaction separately.
func (s *Site) txStep() txStep {
	var begins, beginsDirectly, commits, commitsCallersTx, rollsBackCallersTx bool
	for _, e := range s.Effects {
		if e.inCallback() || e.isOnSharedTx() {
			continue
		}
		switch e.Kind {
		case catalog.Begin:
			begins = true
			beginsDirectly = beginsDirectly || e.isSink()
		case catalog.Commit:
			commits = true
			commitsCallersTx = commitsCallersTx || e.mayEndCallersTx()
		case catalog.Rollback:
			rollsBackCallersTx = rollsBackCallersTx || e.mayEndCallersTx()
		}
	}
	switch {
	case begins && commits: // the callee has a whole transaction of its own
		return noTxStep
	case beginsDirectly: // tx := db.Begin()
		return txBegin
	case begins && s.returnsTx(): // a helper's begin counts only if the caller gets the transaction
		return txBegin
	case commitsCallersTx:
		return txCommit
	case rollsBackCallersTx && !begins: // a callee that begins a transaction rolls back that one
		return txRollback
	}
	return noTxStep
}

// maxUnitOfWork bounds the calls between a function and the commit of its own
// transaction, as in uow.Complete → uow.tx.Commit.
const maxUnitOfWork = 2

// mayEndCallersTx reports whether a commit or a rollback may end a transaction of the site's function:
// its call chain is short, and its handle is not local to a callee.
func (e *Effect) mayEndCallersTx() bool {
	handleIsLocalToCallee := isCaptured(e.Tx) // toCaller leaves the callee as the owner of such a value
	return !handleIsLocalToCallee && len(e.Through()) <= maxUnitOfWork
}

// returnsTx reports whether a target of the site returns a transaction.
func (s *Site) returnsTx() bool {
	for _, t := range s.Targets {
		for _, result := range t.Returns {
			if result.Tx || t.isResultOfBegin(result) {
				return true
			}
		}
	}
	return false
}

// hasSharedTxEffect reports whether the site begins or commits the shared transaction: the one that the
// idempotency middleware of pavedroad, evctl's runtime library, holds. The kind is Begin or Commit.
func (s *Site) hasSharedTxEffect(kind catalog.Effect) bool {
	return slices.ContainsFunc(s.Effects, func(e *Effect) bool {
		return e.Kind == kind && e.How == effects.Now && e.isOnSharedTx()
	})
}

// isOnSharedTx reports whether the effect begins or commits the transaction of pavedroad's
// middleware. That transaction outlives the function that asks for it.
func (e *Effect) isOnSharedTx() bool {
	beginsOrCommits := e.Kind == catalog.Begin || e.Kind == catalog.Commit
	return beginsOrCommits && strings.HasPrefix(e.Func, "(*"+note.LibraryPackage+"/idempotency.")
}

// beginsReadOnly reports whether the effect begins a transaction whose options forbid writes.
func (e *Effect) beginsReadOnly() bool {
	return slices.ContainsFunc(e.At().Args, func(options effects.Value) bool {
		fieldValues := options.Parts // true in &sql.TxOptions{ReadOnly: true}
		return options.Kind == effects.Local && slices.ContainsFunc(fieldValues, isReadOnlyOption)
	})
}

// isReadOnlyOption reports whether the value of a field in a transaction's options means read-only.
// ReadOnly is the only flag among the options of database/sql, and pgx has a constant.
func isReadOnlyOption(v effects.Value) bool {
	if !isExactConstant(v) {
		return false
	}
	return v.Text == "true" || v.Text == "read only"
}
