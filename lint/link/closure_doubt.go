package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file covers the users of a helper to which closure_meet.go cannot move a meet:
//
//	run(newWork()) // the call does not show which named function the helper gets

// doubtsOfUsers returns an undecided verdict for each call that may give the meet's function a named callback that publishes.
func (m Meet) doubtsOfUsers(g *callGraph) (doubts []verdict) {
	for _, publish := range append([]*Effect{m.Publish}, m.Others...) {
		if publish.closureCall == nil || publish.closureCall.In.isClosure() {
			continue
		}
		call, holder := publish.callback()
		if _, ofWrite := m.Write.callback(); holder.Kind == effects.Recv && ofWrite.Kind != effects.Recv {
			continue // a receiver that supplies only the publish is a service, whose dependency all callers share
		}
		for _, s := range suppliersOf(holder, m.Func) {
			passed := g.funcsWithin([]effects.Value{s.arg}, s.call.In)
			if mayHoldPublisher(append(passed, g.resultsOf(passed...)...), publish.closureCall.In, call) {
				outer := *publish
				outer.Site, outer.Next = s.call, publish
				doubts = append(doubts, verdict{
					grade: undecided, write: m.Write, publish: &outer, remedy: useOutbox,
					reason: m.Display() + " runs a callback that is not atomic with its writes, and this call's callback was not followed",
				})
			}
		}
	}
	return doubts
}

// callback returns the first call of a function value on the effect's chain, if any,
// and the value of the effect's own function that holds the called function.
func (e *Effect) callback() (call *Site, holder effects.Value) {
	if e == nil {
		return nil, holder
	}
	call, holder = e.Site, e.Site.Called
	if holder.Kind == effects.Unknown {
		call, holder = e.Next.callback()
		holder, _ = e.Site.operandFor(holder)
	}
	if maker := e.Site.In.definingCall(holder); maker != nil { // as in after := w.Do(tx)
		holder = maker.Called
	}
	for holder.Base != nil {
		holder = *holder.Base
	}
	return call, holder
}

// operandFor returns what a call passes for a value of its callee, if that value is the receiver or a parameter.
func (s *Site) operandFor(v effects.Value) (operand effects.Value, isPassed bool) {
	switch {
	case v.Of == "" && v.Kind == effects.Recv:
		return s.Recv, true
	case v.Of == "" && v.Kind == effects.Param && v.Index < len(s.Args):
		return s.Args[v.Index], true
	}
	return operand, false
}

// mayHoldPublisher reports whether an argument that shows some functions may supply the publisher that a call runs.
func mayHoldPublisher(shown []*Func, publisher *Func, call *Site) bool {
	if len(shown) == 0 || slices.Contains(shown, publisher) {
		return true
	}
	// A field that the literal omits may be assigned later.
	isCalled := func(f *Func) bool { return hasTarget(call.Targets, f) }
	return call.Called.Kind == effects.Field && !slices.ContainsFunc(shown, isCalled)
}

// A supplier is a call, and the argument from which a value comes.
type supplier struct {
	call *Site
	arg  effects.Value
}

// suppliersOf returns the calls from which a function gets a value.
// A caller that forwards its own parameter or receiver is replaced by its callers.
func suppliersOf(v effects.Value, in *Func) (suppliers []supplier) {
	seen := map[*Site]bool{}
	var visit func(effects.Value, *Func)
	visit = func(param effects.Value, f *Func) {
		for _, call := range f.Callers {
			arg, isPassed := call.operandFor(param)
			if seen[call] || !isPassed {
				continue
			}
			seen[call] = true
			if (arg.Kind == effects.Param || arg.Kind == effects.Recv) && arg.Of == "" {
				visit(arg, call.In)
			} else {
				suppliers = append(suppliers, supplier{call: call, arg: arg})
			}
		}
	}
	visit(v, in)
	return suppliers
}
