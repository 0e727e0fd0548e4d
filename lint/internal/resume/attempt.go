package resume

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the steps of a handler, by visiting its calls in the order in which they run.

// A step is one call of idempotency.Step or idempotency.Call. A call of Middleware.Tx that follows such steps
// counts as the final step, and the rest of its function belongs to that step.
type step struct {
	trace.Ref
	followsCommit bool           // another step may have committed before it
	calls         []trace.Ref    // the calls that its function makes, directly or not, to functions without a known body
	funcs         []*trace.Frame // the functions that it may be given
}

// An attempt is one run of a handler.
type attempt struct {
	trace.Walk
	handler string // its key
	steps   []*step
	made    map[*lineage.Node]bool // all calls
	outside map[*lineage.Node]bool // the calls that are made outside any step
	visited int                    // the number of calls, for maxCalls
}

// visitCalls visits the calls of one function. The argument inside is the step in which the function runs, or nil.
// The argument afterCommit is true if a step may have committed before the function runs.
func (a *attempt) visitCalls(calls []trace.Ref, inside *step, afterCommit bool) {
	var earlier []stepCall
	for _, call := range calls {
		a.visited++
		if a.visited > maxCalls {
			return
		}
		previous := stepBefore(call, earlier)
		owner := inside
		if previous != nil && previous.isFinal() {
			owner = previous // the rest of the function belongs to the final step
		}
		inLoop := len(call.Frame.Loops(call.Node)) > 0 // a step in a loop may follow its own commit
		mayFollowCommit := afterCommit || previous != nil || inLoop
		stepsBefore := len(a.steps)
		a.visitCall(call, owner, mayFollowCommit)
		if len(a.steps) > stepsBefore {
			earlier = append(earlier, stepCall{call, a.steps[len(a.steps)-1]})
		}
	}
}

// visitCall records a call as a step, as a call of a step or as a call outside, and visits its callees.
func (a *attempt) visitCall(call trace.Ref, inside *step, afterCommit bool) {
	a.made[call.Def()] = true
	callees := a.Callees(call)
	// A loop alone can set afterCommit, so a step must also have been found.
	afterSteps := inside == nil && afterCommit && len(a.steps) > 0
	switch {
	case isTx(call) && afterSteps: // the final step has no function of its own to visit
		a.steps = append(a.steps, &step{Ref: call, followsCommit: true})
		return
	case isStep(call):
		callees = a.Callbacks(call, funcOperand)
		inside = &step{Ref: call, followsCommit: afterCommit, funcs: callees}
		a.steps = append(a.steps, inside)
	case inside == nil: // an ordinary call outside any step
		a.outside[call.Def()] = true
	case len(callees) == 0: // a call within a step, to a function without a known body
		inside.calls = append(inside.calls, call)
	}
	if len(callees) == 0 {
		callees = a.functionArguments(call)
	}
	for _, f := range callees {
		if !isRecursive(f) {
			a.visitCalls(f.CallsOf(f.Key), inside, afterCommit)
		}
	}
}

// A stepCall is a call that is or leads to steps, with the last of them.
type stepCall struct {
	call trace.Ref
	last *step
}

// stepBefore returns the last step that may have run before a call, or nil.
func stepBefore(call trace.Ref, earlier []stepCall) *step {
	for _, c := range slices.Backward(earlier) {
		if mayPrecede(c.call, call) {
			return c.last
		}
	}
	return nil
}

// mayPrecede reports whether a call may have run before a later call of the same function.
func mayPrecede(earlier, call trace.Ref) bool {
	first, second := earlier.Site(), call.Site()
	if first == nil || second == nil || first.In != second.In { // an unknown order counts as possible
		return true
	}
	// Before lists only the calls that have succeeded. A call in an error branch may also follow one that has failed.
	handlesError := len(second.Arms) > 0
	followsSuccess := second.Before.Has(first.Index)
	return handlesError || followsSuccess
}

// mayResume reports whether a resumed attempt may run the step. An attempt is resumed only after a commit:
// that of an earlier step, or the one that a Call makes before its function runs.
func (s *step) mayResume() bool { return s.followsCommit || isIdempotencyCall(s.Ref) }

func (s *step) isFinal() bool { return isTx(s.Ref) }

// functionArguments returns the functions that are passed to a library call. The analysis assumes that the library runs them.
func (a *attempt) functionArguments(call trace.Ref) (funcs []*trace.Frame) {
	for i := firstArgument; i < len(call.Def().In); i++ {
		if call.In(i).Def().Op == lineage.Func {
			funcs = append(funcs, a.Callbacks(call, i)...)
		}
	}
	return funcs
}

// isOutside reports whether a call is made outside any step. One helper may be called both inside and outside,
// so each call that leads to this one must be outside too.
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

// nameOf returns the name of a step, or "" if that is not one constant.
func (a *attempt) nameOf(s *step) string {
	if s.isFinal() {
		return ""
	}
	name, _ := a.constant(s.In(nameOperand))
	return name
}

// constant returns the text of a value that has a single origin, which is a constant. Otherwise the text is "".
func (a *attempt) constant(r trace.Ref) (text string, ok bool) {
	origins := a.Origins(trace.Value{Ref: r})
	if len(origins) != 1 || !origins[0].Is(lineage.Const) {
		return "", false
	}
	return origins[0].Def().Text, true
}
