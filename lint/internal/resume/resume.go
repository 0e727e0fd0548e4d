// Package resume finds the inputs of a handler's named steps that a resumed attempt may not get again.
package resume

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// maxCalls bounds the calls that are visited for one handler.
const maxCalls = 50_000

// The operands of Step and Call.
const (
	nameOperand = 3
	funcOperand = 4
)

// A Report says what may differ when a handler is resumed.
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

// A step is one call of Step or Call, or the work that follows a call of Tx after the last of them.
type step struct {
	trace.Ref
	later bool        // another step may have committed before it
	calls []trace.Ref // that its function makes, and that have no body
	funcs []*trace.Frame
}

// mayResume reports whether a resumed attempt may run the step. The start of a Call commits before its function runs.
func (s *step) mayResume() bool { return s.later || isCall(s.Ref) }

func (s *step) isFinal() bool { return isTx(s.Ref) }

// An attempt is one run of a handler.
type attempt struct {
	trace.Walk
	steps   []*step
	outside map[*lineage.Node]bool // the calls that are made outside any step
	visited int
}

// Check follows the inputs of a handler's steps.
func Check(p *link.Program, handler *link.Func) (report Report) {
	if paved.New(p).Reaches(handler, note.RoleTx) == nil {
		return report
	}
	walk := trace.Walk{Tracer: trace.Of(p), Unbox: true, Stop: isSettled}
	a := &attempt{Walk: walk, outside: map[*lineage.Node]bool{}}
	a.run(a.Root(handler).CallsOf(handler.Key), nil, false)
	s := &search{attempt: a, seen: map[question]bool{}}
	for _, step := range a.steps {
		s.step(step)
	}
	exhausted := a.visited > maxCalls || len(s.seen) > maxValues
	return Report{s.found, exhausted && len(a.steps) > 0}
}

// run visits the calls of one function, which runs inside a step unless that is nil.
func (a *attempt) run(calls []trace.Ref, inside *step, later bool) {
	var earlier []lead
	for _, call := range calls {
		if a.visited++; a.visited > maxCalls {
			return
		}
		previous := stepBefore(call, earlier)
		owner := inside
		if previous != nil && previous.isFinal() {
			owner = previous
		}
		repeats := len(call.Frame.Loops(call.Node)) > 0
		steps := len(a.steps)
		a.call(call, owner, later || previous != nil || repeats)
		if len(a.steps) > steps {
			earlier = append(earlier, lead{call, a.steps[len(a.steps)-1]})
		}
	}
}

// A lead is a call that is or leads to steps, with the last of them.
type lead struct {
	call trace.Ref
	last *step
}

// stepBefore returns the last step that may have run before a call, or nil.
func stepBefore(call trace.Ref, earlier []lead) *step {
	for _, l := range slices.Backward(earlier) {
		if mayPrecede(l.call, call) {
			return l.last
		}
	}
	return nil
}

func (a *attempt) call(call trace.Ref, inside *step, later bool) {
	callees := a.Callees(call)
	afterSteps := inside == nil && later && len(a.steps) > 0
	switch {
	case isTx(call) && afterSteps:
		a.steps = append(a.steps, &step{Ref: call, later: true})
		return
	case isStep(call):
		callees = a.Callbacks(call, funcOperand)
		inside = &step{Ref: call, later: later, funcs: callees}
		a.steps = append(a.steps, inside)
	case inside == nil:
		a.outside[call.Def()] = true
	case len(callees) == 0:
		inside.calls = append(inside.calls, call)
	}
	if len(callees) == 0 {
		callees = a.functionArguments(call)
	}
	for _, f := range callees {
		if !isRecursive(f) {
			a.run(f.CallsOf(f.Key), inside, later)
		}
	}
}

// functionArguments returns the functions that a library is given, and is taken to run.
func (a *attempt) functionArguments(call trace.Ref) (funcs []*trace.Frame) {
	for i := 1; i < len(call.Def().In); i++ {
		if call.In(i).Def().Op == lineage.Func {
			funcs = append(funcs, a.Callbacks(call, i)...)
		}
	}
	return funcs
}

// isOutside reports whether a call is made outside any step. One helper may be called both inside and outside.
func (a *attempt) isOutside(call trace.Ref) bool {
	for ; call.Frame != nil; call = call.Frame.Entry() {
		if !a.outside[call.Def()] {
			return false
		}
	}
	return true
}

func isRecursive(f *trace.Frame) bool {
	for caller := f.Caller; caller != nil; caller = caller.Caller {
		if caller.Key == f.Key {
			return true
		}
	}
	return false
}

// mayPrecede reports whether a call may have run before a later call of the same function.
func mayPrecede(earlier, call trace.Ref) bool {
	first, second := call.Frame.Sites[earlier.Node], call.Frame.Sites[call.Node]
	if first == nil || second == nil || first.In != second.In {
		return true
	}
	handlesError := len(second.Arms) > 0
	return handlesError || second.Before.Has(first.Index)
}

// nameOf returns the name of a step, or "" if that is not one constant.
func (a *attempt) nameOf(s *step) string {
	if s.isFinal() {
		return ""
	}
	names := a.Origins(trace.Value{Ref: s.In(nameOperand)})
	if len(names) > 1 || !names[0].Is(lineage.Const) {
		return ""
	}
	return names[0].Def().Text
}

// callers returns a call and those that lead to it, ending with the one in the handler.
func callers(call trace.Ref) (chain []trace.Ref) {
	for ; call.Frame != nil; call = (trace.Ref{Frame: call.Frame.Caller, Node: call.Frame.Call}) {
		chain = append(chain, call)
	}
	return chain
}

func position(call trace.Ref) evctl.Position { return call.Frame.Position(call.Def().At) }
