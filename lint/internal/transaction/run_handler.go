package transaction

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file judges each write of a handler when its run ends. The frame r.root is the handler itself, and
// u.effectIn[r.root] is the use u as the handler sees it. The lent transaction is the one that pavedroad provides.

// A handlerOutcome is the part of an outcome that is about a handler of pavedroad.
type handlerOutcome struct {
	mistakes Mistakes
	writes   []Handling   // one for each write of the run
	missed   *link.Effect // a write that linking has found, but that the run did not reach
	ending   *link.Effect // a call that ends pavedroad's transaction
}

// handlerOutcome collects the facts about a handler whose run has ended.
func (r *run) handlerOutcome() handlerOutcome {
	o := handlerOutcome{mistakes: r.request.mistakes()}
	groups := groupUses(r.uses, r.root)
	for _, u := range r.uses {
		if e := u.effectIn[r.root]; e != nil && isAnyWrite(e) {
			o.writes = append(o.writes, r.judgeHandlerWrite(u, groups.withAlternatives(u)))
		}
	}
	if i := slices.IndexFunc(r.root.fn.Effects, r.isMissed); i >= 0 {
		o.missed = r.root.fn.Effects[i]
	}
	if r.lentEnd != nil { // the handler's own effect is preferred, because its site is in the handler
		o.ending = cmp.Or(r.lentEnd.effectIn[r.root], r.lentEnd.effect)
	}
	return o
}

// judgeHandlerWrite decides whether a write is in the transaction that pavedroad lends to the handler. One call may
// write a table in several alternative ways, such as in a transaction or else on the pool. The argument group is the
// write with the transactions and pools of all these alternatives.
func (r *run) judgeHandlerWrite(write, group *use) Handling {
	e := write.effectIn[r.root]
	isOutsideLentTx := func(a *abstractValue) bool { return a.isPool() || a.isBegunInRun() }
	var verdict Verdict
	switch {
	case group.isInLentTx() && group.doubt != "":
		verdict = group.doubtful(e)
	case group.isInLentTx():
		verdict = Verdict{State: Safe, Reason: "every write is in the transaction of pavedroad"}
	case group.handle.every(isOutsideLentTx):
		return r.judgeOutsideWrite(write, group)
	default:
		verdict = undecided(describeWrite(e)+" could not be followed to the transaction of pavedroad", "")
	}
	return Handling{Verdict: verdict, Effect: e}
}

// judgeOutsideWrite judges a write that is surely outside the lent transaction. That is unsafe, unless the write may
// be meant to stand apart from the handler's work.
func (r *run) judgeOutsideWrite(write, group *use) Handling {
	e := write.effectIn[r.root]
	result := Handling{Verdict: Verdict{State: Unsafe}, Effect: e}
	inOtherGoroutine := write.goroutine != 0
	isDetached := inOtherGoroutine && !hasKind(r.root.fn.Effects, catalog.Await) // the handler waits for no goroutine
	switch {
	case isOnFinalErrorPath(e.Site):
		result.Verdict = undecided(
			describeWrite(e)+" is outside the transaction of pavedroad, on an error path, and may record the failure or do the work",
			"write in the transaction of pavedroad, unless the write must outlast a rollback")
	case isDetached:
		result.Verdict = undecided(
			describeWrite(e)+" is outside the transaction of pavedroad, in a goroutine that may not be the handler's work",
			"write in the transaction of pavedroad, or insert an event into the outbox for work that follows the request")
	case group.handle[0].isBegunInRun(): // the fault is the begin of the handler's own transaction
		result.Effect = group.handle[0].begin.effect
	}
	return result
}

// isMissed reports whether an effect of the handler is a write that the run did not reach. If the run has used up
// its steps, every write counts as missed.
func (r *run) isMissed(e *link.Effect) bool {
	if !isAnyWrite(e) {
		return false
	}
	executes := func(u *use) bool {
		seen := u.effectIn[r.root]
		return seen != nil && seen.Site == e.Site && seen.Table == e.Table
	}
	return !r.hasSteps() || !slices.ContainsFunc(r.uses, executes)
}
