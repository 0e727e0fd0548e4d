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

func (r *run) handlerOutcome() handlerOutcome {
	o := handlerOutcome{mistakes: r.request.mistakes()}
	groups := groupUses(r.uses, r.root)
	for _, u := range r.uses {
		if e := u.effectIn[r.root]; e != nil && isWrite(e) {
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
	result := Handling{Verdict: Verdict{State: Unsafe}, Effect: e}
	isBegunInRun := func(a *abstractValue) bool { return a.begin != nil } // false for the lent transaction
	isSurelyOutside := group.handle.every(func(a *abstractValue) bool { return a.isPool() || isBegunInRun(a) })
	inOtherGoroutine := write.goroutine != 0
	isDetached := inOtherGoroutine && !hasKind(r.root.fn.Effects, catalog.Await) // the handler waits for no goroutine
	switch {
	case group.isInLentTx() && group.doubt != "":
		result.Verdict = group.doubtful(e)
	case group.isInLentTx():
		result.Verdict = Verdict{State: Safe, Reason: "every write is in the transaction of pavedroad"}
	case !isSurelyOutside:
		result.Verdict = undecided(describeWrite(e)+" could not be followed to the transaction of pavedroad", "")

	// From here on, the write is surely outside the lent transaction. That is unsafe, except in the next two cases.
	case isOnFinalErrorPath(e.Site):
		result.Verdict = undecided(
			describeWrite(e)+" is outside the transaction of pavedroad, on an error path, and may record the failure or do the work",
			"write in the transaction of pavedroad, unless the write must outlast a rollback")
	case isDetached:
		result.Verdict = undecided(
			describeWrite(e)+" is outside the transaction of pavedroad, in a goroutine that may not be the handler's work",
			"write in the transaction of pavedroad, or insert an event into the outbox for work that follows the request")
	case isBegunInRun(group.handle[0]): // the fault is the begin of the handler's own transaction
		ownTx := group.handle[0]
		result.Effect = ownTx.begin.effect
	}
	return result
}

// isMissed reports whether an effect of the handler is a write that the run did not reach. If the run has used up
// its steps, every write counts as missed.
func (r *run) isMissed(e *link.Effect) bool {
	if !isWrite(e) {
		return false
	}
	executes := func(u *use) bool {
		seen := u.effectIn[r.root]
		return seen != nil && seen.Site == e.Site && seen.Table == e.Table
	}
	return !r.hasSteps() || !slices.ContainsFunc(r.uses, executes)
}
