package transaction

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// A Handling says where a handler of pavedroad writes.
type Handling struct {
	Verdict
	Effect *link.Effect // that decides the state: a write, or the begin of another transaction; nil if nothing is written
	Mistakes
}

// Mistakes are those in the order of a handler's writes, recovery points and refusals. Each may be nil.
type Mistakes struct {
	Refusal  *Refusal // the first that follows a write
	Dropping *Refusal // one that rolls back a write after a recovery point
	Repeat   *Repeat
}

// A handlerOutcome is the part of an outcome that is about a handler of pavedroad.
type handlerOutcome struct {
	mistakes Mistakes
	writes   []Handling   // one for each write of the run
	missed   *link.Effect // a write that the run says nothing about
	ending   *link.Effect // that ends the transaction of pavedroad
}

func (r *run) handlerOutcome() handlerOutcome {
	h := r.root.fn
	mistakes := Mistakes{r.refusal, r.droppingRefusal(), r.resumption.repeat}
	out := handlerOutcome{mistakes: mistakes}
	joined := joiner(r.uses, r.root)
	for _, u := range r.uses {
		e := u.seen[r.root]
		if e == nil || !writes(e) {
			continue
		}
		next, all := Handling{Verdict{State: Unsafe}, e, mistakes}, joined(u)
		switch handle := all.handle; {
		case all.isLent() && all.doubt != "":
			next.Verdict = all.doubted(e)
		case all.isLent():
			next.State, next.Reason = Safe, "every write is in the transaction of pavedroad"
		case !handle.every(func(t *thing) bool { return t.isPool() || t.begin != nil }):
			next.State, next.Reason = Undecided, fmt.Sprintf("the write of %s (%s) could not be followed to the transaction of pavedroad", e.Object(), e.Sink)
		case givesUp(e.Site):
			next.Verdict = undecided(fmt.Sprintf("the write of %s (%s) is outside the transaction of pavedroad, on an error path, and may record the failure or do the work", e.Object(), e.Sink),
				"write in the transaction of pavedroad, unless the write must outlast a rollback")
		case u.goroutine != 0 && !has(h.Effects, catalog.Await):
			next.Verdict = undecided(fmt.Sprintf("the write of %s (%s) is outside the transaction of pavedroad, in a goroutine that may not be the handler's work", e.Object(), e.Sink),
				"write in the transaction of pavedroad, or insert an event into the outbox for work that follows the request")
		case handle[0].begin != nil:
			next.Effect = handle[0].begin.effect
		}
		out.writes = append(out.writes, next)
	}
	if i := slices.IndexFunc(h.Effects, r.missed); i >= 0 {
		out.missed = h.Effects[i]
	}
	if u := r.ending; u != nil {
		out.ending = cmp.Or(u.seen[r.root], u.effect)
	}
	return out
}

// handling judges a handler of the idempotency middleware or of an inbox. The handler must write.
func (x *index) handling(h paved.Handler) Handling {
	why := forRequestHandler
	if h.Inbox {
		why = forInboxHandler
	}
	r, final := x.scheduler.outcomeOf(task{h.Func, why})
	if !final {
		return Handling{Verdict: Verdict{State: Undecided}, Effect: h.Effects[slices.IndexFunc(h.Effects, writes)]}
	}
	mistakes := r.handler.mistakes
	out := Handling{Mistakes: mistakes}
	for _, next := range r.handler.writes {
		if next.State == Unsafe && x.leak(r.assumed) != "" {
			next.State, next.Reason = Undecided, x.leak(r.assumed)
		}
		if out.Effect == nil || next.State > out.State || next.State == out.State && out.Effect.Kind == catalog.Outbox {
			out = next
		}
	}
	if e := r.handler.missed; out.State == Safe && e != nil {
		out = Handling{Verdict{State: Undecided, Reason: fmt.Sprintf("the handler is too large to follow, has a goto, or reaches the write of %s (%s) by a way that is not followed", e.Object(), e.Sink)}, e, mistakes}
	}
	if e := r.handler.ending; e != nil && out.State != Unsafe {
		out = Handling{undecided(fmt.Sprintf("the handler may end the transaction of pavedroad (%s), which then cannot commit the writes with its record", e.Sink),
			"leave the commit and the rollback to pavedroad, and return an error to roll back"), e, mistakes}
	}
	if h.Doubtful && out.State != Safe {
		out.Verdict = undecided(fmt.Sprintf("%s may run under pavedroad's middleware, and the write of %s (%s) is not known to be in its transaction", h.Name, out.Effect.Object(), out.Effect.Sink),
			"name the method of the route, and pass a handler that needs a key through the middleware's Handle")
	}
	return out
}

// missed reports whether an effect of the root is a write that the run says nothing about.
func (r *run) missed(e *link.Effect) bool {
	return writes(e) && (!r.complete() || !slices.ContainsFunc(r.uses, func(u *use) bool {
		seen := u.seen[r.root]
		return seen != nil && seen.Site == e.Site && seen.Table == e.Table
	}))
}

// givesUp reports whether a site stands on an error path that does not return to the work.
func givesUp(s *link.Site) bool {
	return len(s.Arms) > 0 && !slices.ContainsFunc(s.In.Sites, func(next *link.Site) bool { return len(next.Arms) == 0 && leads(s, next) })
}
