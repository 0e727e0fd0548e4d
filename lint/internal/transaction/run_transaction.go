// This file tracks which transactions are open, and which are committed.

package transaction

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// The boolean cells of a transaction.
const (
	openCell      = "open"
	committedCell = "committed"
)

// begin returns a new transaction, or a savepoint if an operand of the call is a transaction.
func (r *run) begin(c call, e *link.Effect) valueSet {
	if outer := r.transactionsAmong(c.operands()); outer != nil {
		return r.allocate(abstractValue{kind: kindDerived, from: outer, savepoint: true})
	}
	assumePool(r.handle(c.beginsOn(e)))
	// The begin stays out of r.uses: it has no handle, and for a statement with hooks, e is the effect of the write.
	u := &use{effect: e, goroutine: r.goroutine}
	u.liftToStack(r.top, inTopFunction)
	tx := r.allocate(abstractValue{kind: kindTx, begin: u})
	r.open(tx[0])
	return tx
}

// assumePool marks the unknown and external values on which a transaction begins as pools.
// The values change in place, so that all aliases change too.
func assumePool(handles valueSet) {
	for _, handle := range handles {
		if handle.kind == kindUnknown {
			handle.kind = kindExternal
			handle.fromParameter = true // the origin is not known, so the value may be a caller's transaction
			handle.fields = map[string]valueSet{}
		}
		handle.beganTx = handle.kind == kindExternal
	}
}

// lend returns pavedroad's present transaction, which no recovery point has committed yet.
func (r *run) lend() valueSet {
	lent := r.request.get(lentTxCell)
	for _, tx := range lent {
		r.open(tx)
		r.set(cell{tx, committedCell}, constant(falseText))
	}
	return lent
}

func (r *run) open(tx *abstractValue) {
	r.set(cell{tx, openCell}, constant(trueText))
	r.begun = append(r.begun, tx)
}

// commit ends the transaction of a handle, and records that its writes last.
func (r *run) commit(handle valueSet) {
	r.end(handle)
	for _, tx := range handle {
		if tx.kind == kindTx {
			r.set(cell{tx, committedCell}, constant(trueText))
		}
	}
}

// end ends the transaction of a handle. An unknown handle may end any transaction but pavedroad's.
func (r *run) end(handle valueSet) {
	isUnknown := !handle.allOf(kindTx)
	for _, tx := range r.begun {
		switch {
		case handle.equal(valueSet{tx}): // surely this transaction
			r.set(cell{tx, openCell}, constant(falseText))
		case handle.contains(tx), isUnknown && !tx.lent: // perhaps this transaction
			r.set(cell{tx, openCell}, unknown())
		}
	}
}

// passRecoveryPoint runs a Checkpoint, Step or Call. Each commits pavedroad's transaction, which then lends a new one.
func (r *run) passRecoveryPoint(c call) {
	r.request.checkRepeat(c, r.top)
	if catalogLists(c.site, catalog.RunTx) {
		r.runCallbacks(c, r.lend())
	}
	r.commit(r.request.get(lentTxCell))
	r.request.renewTransaction()
	r.request.set(lateWriteCell, nilValue())
	r.request.set(pastPointCell, constant(trueText))
}

func (r *run) isSurelyOpen(tx *abstractValue) bool {
	return r.cells[cell{tx, openCell}].equal(constant(trueText))
}

func (r *run) isSurelyEnded(tx *abstractValue) bool {
	return r.cells[cell{tx, openCell}].equal(constant(falseText))
}

func (r *run) mayBeCommitted(tx *abstractValue) bool {
	return r.cells[cell{tx, committedCell}].containsConstant(trueText)
}
