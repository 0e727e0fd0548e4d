package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// A wrappedFunc is a function that a wrapper calls. In this call, sync is wrapped:
//
//	run := forever(sync)
//	run()
type wrappedFunc struct {
	*Func
	loops lifetime // of the loops in which the wrapper calls the function
}

// addWrappedCallees adds to the site's targets the functions that the site calls through wrappers.
func (u *siteUpdate) addWrappedCallees() {
	s := u.site
	for _, wrapped := range wrappedFuncs(u.graph, s.Called, s.In) {
		t := s.ensureTarget(wrapped.Func, noArg)
		t.loops = max(t.loops, wrapped.loops)
	}
}

// wrappedFuncs returns the functions that the wrappers in a function value call.
func wrappedFuncs(g *callGraph, v effects.Value, in *Func) []wrappedFunc {
	if call := in.definingCall(v); call != nil {
		return funcsWrappedAt(g, call)
	}
	if v.Kind != effects.Local || isLookup(v) {
		return nil
	}
	var wrapped []wrappedFunc
	for _, part := range v.Parts {
		wrapped = append(wrapped, wrappedFuncs(g, part, in)...)
	}
	return wrapped
}

// funcsWrappedAt returns the function arguments of a call such as forever(sync), if the returned closure
// calls a parameter. A closure that calls no parameter, such as a functional option, only stores the arguments.
func funcsWrappedAt(g *callGraph, call *Site) []wrappedFunc {
	funcs := g.funcsBehindResult(call)
	callsParameter, loops := false, finite
	for _, f := range funcs {
		for _, e := range f.Effects {
			if e.Kind == Call {
				callsParameter = true
				loops = max(loops, e.lifetime())
			}
		}
	}
	if !callsParameter {
		return nil
	}
	wrappers := g.funcsReturnedBy(call) // funcs holds these closures too, beside the arguments
	var wrapped []wrappedFunc
	for _, f := range funcs {
		if !slices.Contains(wrappers, f) {
			wrapped = append(wrapped, wrappedFunc{f, loops})
		}
	}
	return wrapped
}
