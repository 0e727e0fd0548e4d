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

// This file judges the publishes of listeners that run after a commit, such as a @TransactionalEventListener.
// To raise an event is to hand it to listeners in the same process. To publish is to send it to a broker.

// A cause describes the transactions that raise the events of a listener.
type cause struct {
	write     *link.Effect // a write in a raising transaction that has no outbox row; nil if none was found
	raise     *link.Site   // the call that raises the event in the transaction of write
	row       *link.Effect // an outbox insert in a raising transaction; nil if none was found
	raised    bool         // the search found a call that raises or creates the event
	uncertain bool         // the search may have missed a raising call or a write
}

// judgeListeners judges each publish of a listener that runs after the commit, once, at the listener.
func (j *jvmJudge) judgeListeners() {
	paired := map[evctl.Position]bool{} // publishes beside a write of the same function, which JudgePairs judges
	for _, m := range j.Meets() {
		paired[m.Publish.Site.Pos] = true
	}
	for _, f := range j.Funcs {
		r := j.routine(f)
		if !r.AfterCommit || !j.sends[j.Routine(f)] {
			continue
		}
		origin := j.causeOf(r)
		for _, publish := range judge.EffectsOf(f, judge.IsPublish) {
			if at := publish.Site.Pos; !j.Judged[at] && !paired[at] {
				j.Judged[at] = true
				j.judgeListener(r, publish, origin)
			}
		}
		for _, e := range judge.EffectsOf(f, j.mayPublish) {
			if origin.write != nil && !j.Judged[e.Site.Pos] {
				reason := fmt.Sprintf("%s runs after the write of %s commits, and may publish (%s); it was not followed", display(r), origin.write.Object(), e.Sink)
				j.AnswerUndecided(link.PublishQuestion, e.Site, reason, declareCall, e.Chain()...)
			}
		}
	}
}

// mayPublish reports whether an effect is a call that was not followed, and may publish.
func (j *jvmJudge) mayPublish(e *link.Effect) bool { return j.call(e.At()).Kind == flow.MayPublish }

// mayWrite reports whether an effect is a call that was not followed, and may write.
func (j *jvmJudge) mayWrite(e *link.Effect) bool { return j.call(e.At()).Kind == flow.MayWrite }

// judgeListener gives one publish of a listener its verdict.
func (j *jvmJudge) judgeListener(r *flow.Routine, publish *link.Effect, origin cause) {
	at := publish.Site
	action := fmt.Sprintf("%s publishes (%s) after the commit", display(r), publish.Sink)
	hasRegistry := r.Class.Module.HasEventRegistry()
	flaw := j.flawOfSend(publish)
	switch {
	case hasRegistry && flaw == "":
		j.AnswerSafe(link.PublishQuestion, at, action+" and waits for the broker; Spring Modulith's registry keeps the event until then")
	case hasRegistry:
		f := rules.DualWrite.At(at.Pos, "%s and %s: Spring Modulith's registry marks the event as completed even if the send fails", action, flaw)
		f.Remedy = "wait for the result of the send, with join() or get(), and let its exception leave the listener"
		j.Report(f, publish, publish)
	case origin.write != nil:
		f := rules.DualWrite.At(at.Pos, "%s of the write of %s (%s): %s", action, origin.write.Object(), origin.write.Sink, judge.NotStored)
		f.Related = []evctl.Related{
			{Position: origin.write.Site.Pos, Message: "the write, in " + display(j.routine(origin.write.Site.In))},
			{Position: origin.raise.Pos, Message: "raises the event"},
		}
		f.Remedy = frameworkOf(r).listenerRemedy()
		j.LowerIfLossAccepted(&f, at)
		j.Report(f, publish, publish)
	case origin.row != nil:
		j.AnswerSafe(link.PublishQuestion, at, fmt.Sprintf("%s of an outbox row (%s), from which a relay delivers the event", action, origin.row.Sink))
	case origin.uncertain || !origin.raised:
		j.AnswerUndecided(link.PublishQuestion, at, action+", and the write that raises its event was not found", frameworkOf(r).listenerRemedy(), publish.Chain()...)
	default:
		j.AnswerSafe(link.PublishQuestion, at, action+" of transactions that write nothing")
	}
}

// flawOfSend says why a listener may return normally although its publish has failed, or returns "".
// Spring Modulith's registry keeps an event only if the listener throws.
func (j *jvmJudge) flawOfSend(publish *link.Effect) string {
	isAwaited := func(c *flow.Call, _ *flow.Routine) bool { return c.Awaited }
	isSwallowed := func(c *flow.Call, _ *flow.Routine) bool { return c.Swallowed }
	waits := j.anyCall(publish, isAwaited) && !j.anyCall(publish, isAsynchronous)
	switch {
	case !waits:
		return "does not wait for the broker"
	case j.anyCall(publish, isSwallowed):
		return "catches the failure"
	}
	return ""
}

// isAsynchronous reports whether a call returns before its target has run.
func isAsynchronous(c *flow.Call, target *flow.Routine) bool { return c.Detaches(target) && !c.Awaited }

// causeOf looks for writes beside each call that raises a listener's event.
// If no such call is known, it uses the calls that construct the event instead.
func (j *jvmJudge) causeOf(listener *flow.Routine) (origin cause) {
	hasKnownRaise := slices.ContainsFunc(listener.Callers, func(c *flow.Call) bool { return c.Kind == flow.Defer })
	searched := flow.Create // the calls that construct the event
	if hasKnownRaise {
		searched = flow.Defer // the calls that raise the event
	}
	for _, c := range listener.Callers {
		raiseIsUncertain := c.Kind == flow.Guess || !hasKnownRaise
		origin.uncertain = origin.uncertain || raiseIsUncertain
		if raise := j.sites[c]; c.Kind == searched && raise != nil {
			origin.raised = true
			j.findWrite(&origin, raise)
		}
	}
	return origin
}

// findWrite searches the routine of a call that raises an event, and then its callers.
// It records in origin the nearest outbox row or write that may run on one path with the call.
func (j *jvmJudge) findWrite(origin *cause, raise *link.Site) {
	seen := map[*link.Site]bool{}
	for work := []*link.Site{raise}; len(work) > 0 && origin.write == nil; work = work[1:] {
		s := work[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		beside := func(passes func(*link.Effect) bool) []*link.Effect {
			return judge.EffectsOf(s.In, func(e *link.Effect) bool {
				return passes(e) && onOnePath(e.Site, s)
			})
		}
		rows, writes := beside(j.AddsOutboxRow), beside((*link.Effect).IsWrite)
		origin.uncertain = origin.uncertain || beside(j.mayWrite) != nil
		switch {
		case rows != nil:
			origin.row = rows[0]
		case writes != nil:
			origin.raise, origin.write = raise, writes[0]
		default:
			work = append(work, s.In.Callers...)
		}
	}
}

// onOnePath reports whether one execution of a function may pass both sites.
func onOnePath(a, b *link.Site) bool { return a == b || a.Before.Has(b.Index) || b.Before.Has(a.Index) }
