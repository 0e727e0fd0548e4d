// Package resume finds the inputs of a handler's named steps that a resumed attempt may not get again.
//
// A handler under pavedroad's middleware divides its work into steps, with idempotency.Step and idempotency.Call.
// The result of each step is stored. After a crash, the library's resolver runs the handler again with a stored
// copy of the request, and finished steps return their stored results. That copy lacks most headers and all
// values of the context, and the database may have changed. So user is an unsafe input here:
//
//	user := r.Header.Get("X-User")
//	idempotency.Call(ctx, m, "charge", func(…) { return charge(user) })
package resume

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// maxCalls bounds the calls that are visited for one handler.
const maxCalls = 50_000

// The operands of a call are its receiver and then its arguments.
const (
	receiverOperand = 0
	firstArgument   = 1
)

// The operands of Step(ctx, m, name, f) and of Call.
const (
	nameOperand = 3
	funcOperand = 4
)

// A Report lists the inputs that may differ when a handler is resumed.
type Report struct {
	Inputs     []Input // each source once, with the first step that depends on it
	Incomplete bool    // a limit has ended the analysis of the steps
}

// Safe reports whether the analysis is complete and has found nothing.
func (r Report) Safe() bool { return len(r.Inputs) == 0 && !r.Incomplete }

// An Input is a source that a step depends on.
type Input struct {
	Source
	Step    string         // its name, or "" if that is no constant
	Call    evctl.Position // in the handler: the call that is or leads to the step
	Decides bool           // the source decides whether the step runs
	First   bool           // no step comes before the step
	Final   bool           // the step is the transaction that commits with the response
}

// Check follows the inputs of a handler's steps.
func Check(p *link.Program, handler *link.Func) (report Report) {
	if paved.New(p).Reaches(handler, note.RoleTx) == nil {
		return report
	}
	walk := trace.Walk{Tracer: trace.Of(p), Unbox: true, Stop: isSettled}
	a := &attempt{Walk: walk, handler: handler.Key, made: map[*lineage.Node]bool{}, outside: map[*lineage.Node]bool{}}
	var inside *step // the handler starts outside any step, and before any commit
	const afterCommit = false
	a.visitCalls(a.Root(handler).CallsOf(handler.Key), inside, afterCommit)
	s := &search{attempt: a, seen: map[question]bool{}}
	for _, st := range a.steps {
		s.followStep(st)
	}
	exhausted := a.visited > maxCalls || len(s.seen) > maxValues
	return Report{Inputs: s.found, Incomplete: exhausted && len(a.steps) > 0}
}

func position(call trace.Ref) evctl.Position { return call.Frame.Position(call.Def().At) }
