// This file judges the outbox inserts of a function when the function returns. It pairs each insert with the
// writes that its event may announce, and compares their handles. The terms:
//
//   - A use is one execution of a statement, and a row is the use of an outbox insert.
//   - The handle of a use is a set: all transactions and connection pools on which the statement may run.
//   - An own transaction is one that the run has begun, or that pavedroad lends. Any other comes from outside the run.
//   - u.effectIn[f] is the use u as the function of the frame f sees it, or nil if u happens outside that call.

package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/internal/naming"
)

// judgeRows pairs each outbox insert among the uses of the top frame, unless a callee has done so.
func (r *run) judgeRows(uses []*use) {
	f := r.top
	var groups *useGroups // built for the first row that needs a pair
	for _, row := range uses {
		e := row.effectIn[f]
		needsPair := !row.paired && e != nil && r.code.mayInsert(e)
		if !needsPair {
			continue
		}
		r.steps += len(uses) // the search for writes is charged to the budget, one step for each use
		if !r.hasSteps() {
			return
		}
		if groups == nil {
			groups = groupUses(uses, f)
		}
		pairs := pairsOfRow(row, uses, groups)
		if len(pairs) == 0 {
			continue
		}
		p := decisivePair(pairs)
		row.paired = true
		if p.State == Safe {
			row.safePair = &p
		}
		r.addPair(p)
	}
}

func (r *run) addPair(p Pair) { r.pairs[p.Row.Site] = append(r.pairs[p.Row.Site], p) }

// pairsOfRow returns a pair for each write that a row may announce.
func pairsOfRow(row *use, uses []*use, groups *useGroups) (pairs []Pair) {
	f := groups.frame
	for _, write := range uses {
		e := write.effectIn[f]
		if e == nil || !mayBeAnnouncedBy(e, row.effectIn[f]) {
			continue
		}
		// One call may run a statement in alternative ways, as in a transaction or else on the pool. All of them count.
		p := judgePair(groups.withAlternatives(write), groups.withAlternatives(row), f)
		rowTx := row.handle[0]
		isBeforeOrAfterRowTx := rowTx.isOwnTx() && !write.open.contains(rowTx)
		p.separate = p.State != Safe && isBeforeOrAfterRowTx
		pairs = append(pairs, p)
	}
	return pairs
}

// decisivePair selects one pair among the pairs of a row. If some write shares the row's transaction, the writes
// before or after that transaction are ignored here, and doubtSafeRows handles them. If no write is known to share
// the transaction, an undecided pair comes first, because its write may share it.
func decisivePair(pairs []Pair) Pair {
	if slices.ContainsFunc(pairs, func(p Pair) bool { return p.State == Safe }) {
		return worst(slices.DeleteFunc(pairs, func(p Pair) bool { return p.separate }))
	}
	if i := slices.IndexFunc(pairs, func(p Pair) bool { return p.State == Undecided }); i >= 0 {
		return pairs[i]
	}
	return worst(pairs)
}

// judgePair compares the handles of a write and an outbox row.
func judgePair(write, row *use, f *frame) Pair {
	p := Pair{Write: write.effectIn[f], Row: row.effectIn[f], guessed: write.guessed || row.guessed}
	rowInTx := row.handle.allOf(kindTx)
	sameTx := rowInTx && row.handle.equal(write.handle)
	switch {
	// The row's transaction has ended. This case comes first, because the handles may still be equal.
	case row.late:
		p.State, p.Late = Unsafe, true

	// Both use one transaction. That is safe, unless a doubt says that one of them may miss the commit.
	case sameTx && row.doubt != "":
		p.Verdict = row.doubtful(p.Row)
	case sameTx && write.doubt != "":
		p.Verdict = write.doubtful(p.Write)
	case sameTx:
		p.inCallersTx = !row.handle.every((*abstractValue).isOwnTx)
		p.State = Safe
		p.Reason = fmt.Sprintf("the outbox row and the write of %s are in %s", p.Write.Object(), describeTx(row.handle[0]))

	// The row is not surely in a transaction: it is on a pool, or else its handle is not known.
	case row.handle.every((*abstractValue).isPool):
		p.State, p.OnPool = Unsafe, p.Row
		p.callerMayFix = row.handle.mayShareCallersTx(write.handle)
	case !rowInTx:
		p.Verdict = undecided(fmt.Sprintf("the transaction of the outbox insert (%s) could not be followed", p.Row.Sink), "")

	// The row is in a transaction. The write is on a pool, or surely outside that transaction, or else not followed.
	case write.handle.every((*abstractValue).isPool):
		p.State, p.OnPool = Unsafe, p.Write
		p.callerMayFix = write.handle.mayShareCallersTx(row.handle)
	case write.handle.isApartFrom(row.handle):
		p.State = Unsafe
	default:
		p.Verdict = undecided(describeWrite(p.Write)+" could not be followed to the transaction of the outbox insert", "")
	}
	return p
}

// doubtSafeRows makes a safe pair undecided if its declared function also writes outside the row's transaction.
// The event may tell of that write, or the write may be a step of its own.
func (r *run) doubtSafeRows(uses []*use) {
	f := r.top
	for _, row := range uses {
		if row.safePair == nil || row.effectIn[f] == nil {
			continue
		}
		pairFunc := row.safePair.Row.Site.In
		if naming.Declaration(pairFunc.Key) != naming.Declaration(f.fn.Key) {
			continue // the pair belongs to a callee, and a caller's other writes are steps of their own
		}
		write := r.writeOutside(row, uses)
		if write == nil {
			continue
		}
		p := *row.safePair
		row.safePair = nil // a pair is doubted only once
		p.Write = write.effectIn[f]
		p.Verdict = undecided(
			fmt.Sprintf("%s, but %s is not known to be, and the event may tell of it", p.Reason, describeWrite(p.Write)),
			"move the write into the transaction of the row, or, if it is a step of its own, move that transaction into a function of its own")
		r.addPair(p) // the safe pair stays in the list, and worst prefers this one
	}
}

// writeOutside returns a write that a row may announce and that has another handle, or nil.
// A write in a transaction with an outbox row of its own does not count. Each use that the search visits costs a step.
func (r *run) writeOutside(row *use, uses []*use) *use {
	f := r.top
	for _, write := range uses {
		r.steps++
		e := write.effectIn[f]
		if e == nil || write.handle.equal(row.handle) {
			continue
		}
		if !mayBeAnnouncedBy(e, row.effectIn[f]) {
			continue
		}
		if !r.hasSteps() { // the run is unfinished, and so proves nothing
			continue
		}
		r.steps += len(uses) // for the search below
		isRowOnSameHandle := func(u *use) bool { return u.paired && u.handle.equal(write.handle) }
		hasOwnRow := write.handle.allOf(kindTx) && slices.ContainsFunc(uses, isRowOnSameHandle)
		if !hasOwnRow {
			return write
		}
	}
	return nil
}
