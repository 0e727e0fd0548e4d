package transaction

import "github.com/evctl/evctl"

// A requestState tracks a handler that runs in a transaction which the library pavedroad lends to it. The state
// orders three kinds of events: writes, recovery points (calls such as idempotency.Checkpoint, which commit the
// writes so far), and refusals (4xx responses that the middleware stores). The facts that depend on the path are
// cells of the heap, so that branches join them.
type requestState struct {
	heap    *heap
	owner   *abstractValue // a dummy value whose fields are the request's cells
	noWrite *use           // a sentinel for "nothing was written"; a nil *use means "not known"

	point        *abstractValue // the result of RecoveryPoint; nil before the call
	pointEscaped bool           // the handler decodes the saved state or reads the point outside a condition, so any write may be skipped
	mayBeInRetry bool           // the run is in the second iteration of a loop that may be a retry

	refusal *Refusal // the first refusal after a write; a certain refusal replaces a doubtful one
	repeat  *Repeat  // the first write that a resumed request makes a second time
}

// A requestCell names a fact about the request on the present path.
type requestCell string

const (
	lentTxCell      requestCell = "lent transaction" // the transaction that idempotency.Tx returns now
	firstWriteCell  requestCell = "first write"      // the first write in that transaction
	lateWriteCell   requestCell = "late write"       // the first uncommitted write after a recovery point
	droppedCell     requestCell = "dropped"          // the refusal that rolls back the late write
	pastPointCell   requestCell = "past a point"     // true after a recovery point
	keepsWritesCell requestCell = "keeps writes"     // true after idempotency.KeepWrites, which lets a refusal commit
	guardedCell     requestCell = "guarded"          // true if the path depends on the recovery point
	retryAfterCell  requestCell = "retry after"      // set once the response has the header Retry-After
)

func newRequestState(h *heap) *requestState {
	s := &requestState{heap: h, owner: external()[0], noWrite: &use{}}
	s.renewTransaction()
	return s
}

// get returns the value of a cell. A cell that was never set has an external value.
func (s *requestState) get(name requestCell) valueSet { return s.heap.field(s.owner, string(name)) }

// assigned returns the value of a cell, or nil if no path has set the cell.
func (s *requestState) assigned(name requestCell) valueSet {
	return s.heap.cells[cell{s.owner, string(name)}]
}

func (s *requestState) set(name requestCell, v valueSet) { s.heap.set(cell{s.owner, string(name)}, v) }

// mayBeTrue reports whether some path has set a boolean cell to true.
func (s *requestState) mayBeTrue(name requestCell) bool {
	return s.assigned(name).containsConstant(trueText)
}

// renewTransaction gives the request a new transaction without writes.
func (s *requestState) renewTransaction() {
	s.set(lentTxCell, s.heap.allocate(abstractValue{kind: kindTx, lent: true}))
	s.set(firstWriteCell, nilValue())
}

// recordWrite notes a write in the lent transaction, which may be the first write, the late write, or both.
func (s *requestState) recordWrite(u *use) {
	u.guarded = s.pointEscaped || s.mayBeTrue(guardedCell)
	u.afterPoint = s.mayBeTrue(pastPointCell) && !s.mayBeTrue(keepsWritesCell)
	if u.afterPoint && s.lateWrite() == nil {
		s.set(lateWriteCell, writeMarker(u))
	}
	if !s.hasWritten() {
		s.set(firstWriteCell, writeMarker(u))
	}
}

// writeMarker wraps a write in an abstract value, so that a cell can hold the write.
// The value is no real error: kindError only makes markers of the same write equal.
func writeMarker(u *use) valueSet { return valueSet{{kind: kindError, priorWrite: u}} }

// markedWrite returns the first write that a cell's value holds, or nil.
func markedWrite(v valueSet) *use {
	for _, a := range v {
		if a.knowsPriorWrite() {
			return a.priorWrite
		}
	}
	return nil
}

// firstWrite returns a write that pavedroad's transaction may hold, or else noWrite.
func (s *requestState) firstWrite() *use {
	if u := markedWrite(s.get(firstWriteCell)); u != nil {
		return u
	}
	return s.noWrite
}

func (s *requestState) hasWritten() bool { return s.firstWrite() != s.noWrite }

// lateWrite returns an uncommitted write that follows a recovery point, or nil.
func (s *requestState) lateWrite() *use { return markedWrite(s.assigned(lateWriteCell)) }

func (s *requestState) mistakes() Mistakes {
	return Mistakes{Refusal: s.refusal, Dropping: s.droppingRefusal(), Repeat: s.repeat}
}

// positionInHandler returns the position to report for a call c in the top frame. If c is in a callee, that is the
// position of the handler's own call which leads to c.
func positionInHandler(c call, top *frame) evctl.Position {
	at := c.expr.Pos
	for f := top.caller; f != nil; f = f.caller {
		if f.site != nil {
			at = f.site.Pos
		}
	}
	return at
}
