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
		for _, s := range suppliersOf(publish.Site.Called, m.Func) {
			passed := g.funcsWithin([]effects.Value{s.arg}, s.call.In)
			if mayHoldPublisher(append(passed, g.resultsOf(passed...)...), publish) {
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

// mayHoldPublisher reports whether an argument that shows some functions may supply the callback of a publish.
func mayHoldPublisher(shown []*Func, publish *Effect) bool {
	if len(shown) == 0 || slices.Contains(shown, publish.closureCall.In) {
		return true
	}
	// A field that the literal omits may be assigned later.
	isCalled := func(f *Func) bool { return hasTarget(publish.Site.Targets, f) }
	return publish.Site.Called.Kind == effects.Field && !slices.ContainsFunc(shown, isCalled)
}

// A supplier is a call, and the argument from which a value comes.
type supplier struct {
	call *Site
	arg  effects.Value
}

// suppliersOf returns the calls from which a function gets a value.
// A caller that forwards its own parameter is replaced by its callers.
func suppliersOf(v effects.Value, in *Func) (suppliers []supplier) {
	seen := map[*Site]bool{}
	var visit func(effects.Value, *Func)
	visit = func(param effects.Value, f *Func) {
		for _, call := range f.Callers {
			if seen[call] || param.Index >= len(call.Args) {
				continue
			}
			seen[call] = true
			if arg := call.Args[param.Index]; arg.Kind == effects.Param && arg.Of == "" {
				visit(arg, call.In)
			} else {
				suppliers = append(suppliers, supplier{call: call, arg: arg})
			}
		}
	}
	if call := in.definingCall(v); call != nil { // as in after := w.Do(tx)
		v = call.Called
	}
	for v.Base != nil {
		v = *v.Base
	}
	if v.Kind == effects.Param && v.Of == "" { // a field of the receiver is a dependency, which all callers share
		visit(v, in)
	}
	return suppliers
}
