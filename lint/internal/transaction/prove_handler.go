package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// This file gives the verdict on a handler of pavedroad: are all its writes in the transaction that pavedroad lends?
// The verdict combines the facts that a run has collected about each write (run_handler.go).

// A Handling says where a handler of pavedroad writes.
type Handling struct {
	Verdict
	Effect *link.Effect // the cause of the verdict: a write, or the begin of another transaction; nil if nothing is written
	Mistakes
}

// Mistakes are faults in the order of a handler's writes, recovery points and refusals. A recovery point, such as
// idempotency.Checkpoint, commits the writes so far. A refusal is a 4xx response that the middleware stores and
// replays. A field is nil if the handler does not have that fault.
type Mistakes struct {
	Refusal  *Refusal // the first refusal that follows a write
	Dropping *Refusal // a refusal that rolls back a write after a recovery point
	Repeat   *Repeat  // a write that a resumed request makes a second time
}

// handling judges a handler of the idempotency middleware or of an inbox. h.Effects must contain a write.
func (x *prover) handling(h paved.Handler) Handling {
	purpose := forRequestHandler
	if h.Inbox {
		purpose = forInboxHandler
	}
	o, final := x.scheduler.outcomeOf(task{h.Func, purpose})
	if !final { // the proof waits for the run, and unlessWaiting supplies the reason
		return Handling{Verdict: Verdict{State: Undecided}, Effect: firstWriteOf(h)}
	}

	result := x.worstWrite(o)
	result.Mistakes = o.handler.mistakes
	// A handler is safe only if the run has reached all its writes, and if it leaves the commit to pavedroad.
	if e := o.handler.missed; e != nil && result.State == Safe {
		result.Effect = e
		result.Verdict = undecided(
			fmt.Sprintf("the handler is too large to follow, has a goto, or reaches %s by a way that is not followed", describeWrite(e)), "")
	}
	if e := o.handler.ending; e != nil && result.State != Unsafe {
		result.Effect = e
		result.Verdict = undecided(
			fmt.Sprintf("the handler may end the transaction of pavedroad (%s), which then cannot commit the writes with its record", e.Sink),
			"leave the commit and the rollback to pavedroad, and return an error to roll back")
	}
	mayBypassMiddleware := h.Doubtful // the router or the methods of the route are not known
	if mayBypassMiddleware && result.State != Safe {
		result.Verdict = undecided(
			fmt.Sprintf("%s may run under pavedroad's middleware, and %s is not known to be in its transaction", h.Name, describeWrite(result.Effect)),
			"name the method of the route, and pass a handler that needs a key through the middleware's Handle")
	}
	return result
}

func firstWriteOf(h paved.Handler) *link.Effect {
	return h.Effects[slices.IndexFunc(h.Effects, isAnyWrite)]
}

// worstWrite returns the write of a handler that has the worst verdict. Among equal verdicts it prefers the first
// write that is no outbox statement, or else the last outbox statement. An unsafe write counts as undecided if a
// middleware may hand a transaction to the handler unseen.
func (x *prover) worstWrite(o outcome) (worst Handling) {
	for _, write := range o.handler.writes {
		if write.State == Unsafe {
			if reason := x.leak(o.assumed); reason != "" {
				write.Verdict = undecided(reason, "")
			}
		}
		switch {
		case worst.Effect == nil: // the first write
			worst = write
		case write.State > worst.State:
			worst = write
		case write.State == worst.State && worst.Effect.Kind == catalog.Outbox: // an outbox statement yields to a later write
			worst = write
		}
	}
	return worst
}
