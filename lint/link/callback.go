package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file follows function arguments to the code that calls them. A function that calls
// its parameter has the effect Call, and each caller resolves that effect by its argument:
//
//	func inTx(f func() error) error { begin(); f(); commit() } // Call of parameter 0, in a transaction
//	inTx(save)                                                 // save becomes a target of this site

// A cataloguedCallback is a function argument that a library runs.
type cataloguedCallback struct {
	value         effects.Value
	inTx, retried bool
}

// cataloguedCallback returns the argument that the site's callee runs, according to the catalogue.
func (s *Site) cataloguedCallback() (cataloguedCallback, bool) {
	value, takesFunc := s.Roles[catalog.Func]
	inTx := s.Has(catalog.RunTx) || s.Has(catalog.BindTx)
	retried := s.Has(catalog.Retry)
	runs := inTx || retried || s.Has(catalog.Run)
	return cataloguedCallback{value: value, inTx: inTx, retried: retried}, takesFunc && runs
}

// unindexedCallback is the Arg of a callback whose place among the arguments is unknown, or does not matter.
// It only marks the target as a callback.
const unindexedCallback = 0

// target returns the target for a function that the callback may be.
func (cb cataloguedCallback) target(f *Func) Target {
	return Target{Func: f, Concrete: true, Arg: unindexedCallback, Tx: cb.inTx, Retry: cb.retried, listed: isElement(cb.value)}
}

// parameterCalls returns a Call effect for each parameter from which a called value may come. The value may be
// the parameter itself, as in f(), or an element of the parameter, as in steps[i](). Each effect is a copy
// of template. Lookups in maps are left to handler_map.go.
func parameterCalls(called effects.Value, template Effect) []*Effect {
	if called.Kind == effects.Param {
		template.Kind, template.Callee = Call, called
		return []*Effect{new(template)}
	}
	if called.Kind != effects.Local || isLookup(called) {
		return nil
	}
	template.listed = template.listed || isElement(called)
	partsAreCalled := template.listed || isBranchMerge(called) // the parts are the elements of a list, or alternatives
	if !partsAreCalled {
		return nil
	}
	var calls []*Effect
	for _, part := range called.Parts {
		calls = append(calls, parameterCalls(part, template)...)
	}
	return calls
}

// resolveCallback resolves a Call of the target by the site's arguments.
func (c callEdge) resolveCallback(call *Effect) {
	s, t, param := c.site, c.target, call.Callee
	if !belongsTo(param, t.Func) { // the target is a closure that calls a parameter of an enclosing function
		c.inheritCapturedCall(call)
		return
	}
	if param.Index >= len(s.Args) || t.isCallback() { // the site does not show the argument
		return
	}
	last := param.Index
	mayBeVariadic := call.listed && param.Index == len(t.Params)-1 // func runAll(steps ...func())
	if mayBeVariadic {
		last = len(s.Args) - 1
	}
	for arg := param.Index; arg <= last; arg++ {
		c.forwardCall(call, arg)
		c.addCallbacks(call, arg)
	}
}

// inheritCapturedCall adds a closure's Call of a parameter of an enclosing function.
func (c callEdge) inheritCapturedCall(call *Effect) {
	e := *call
	e.Next, e.Arg = call, c.target.Arg
	e.InTx = call.InTx || c.target.Tx
	e.Apart = c.isApart(call)
	if callerOwnsParam := e.Callee.Of == c.site.In.Key; callerOwnsParam {
		e.Callee.Of = ""
	}
	c.add(&e)
}

// forwardCall adds a Call to the site if the argument that the target calls is a parameter of the caller.
func (c callEdge) forwardCall(call *Effect, arg int) {
	template := Effect{
		Arg: arg, Next: call, How: call.How, Confidence: call.Confidence,
		InTx: call.InTx, Retried: call.Retried, Apart: c.isApart(call),
		loops: call.lifetime(), listed: call.listed,
	}
	for _, e := range parameterCalls(c.site.Args[arg], template) {
		// A parameter that the target owns is not supplied by the callers of the site's function.
		isParamOfTarget := isCaptured(e.Callee) && e.Callee.Of == c.target.Key
		if !isParamOfTarget {
			c.add(e)
		}
	}
}

// addCallbacks handles an argument that the target calls. Each function that the argument may hold becomes
// a further target of the site, and runs in the transaction, retry and loops of that call.
func (c callEdge) addCallbacks(call *Effect, arg int) {
	s := c.site
	value := s.Args[arg]
	funcs := c.graph.funcsOf(value, s.In)
	if listMaker := s.In.definingCall(value); listMaker != nil && call.listed { // as in runAll(steps())
		funcs = c.graph.funcsReturnedBy(listMaker)
	}
	for _, wrapped := range wrappedFuncs(c.graph, value, s.In) {
		t := s.ensureTarget(wrapped.Func, arg)
		t.loops = max(t.loops, wrapped.loops)
		funcs = append(funcs, wrapped.Func)
	}
	for _, f := range funcs {
		t := s.ensureTarget(f, arg)
		t.Tx = t.Tx || call.InTx
		t.Retry = t.Retry || call.Retried
		t.Apart = t.Apart || c.isApart(call)
		t.loops = max(t.loops, call.lifetime())
		t.listed = t.listed || call.listed || isElement(value)
	}
}

// A returnedFunc is a function that runs only for the callers whose callback returns it:
//
//	func run(do func() func()) { after := do(); after() }
type returnedFunc struct {
	result *Func
	of     string // Of and Index of the parameter that holds the callback
	index  int
}

// bindReturned reports whether the site may have an effect, given what the site's callback returns.
func (c callEdge) bindReturned(e *Effect) bool {
	s, result := c.site, e.returned.result
	var callback effects.Value
	if result != nil {
		callback = s.toCaller(effects.Value{Kind: effects.Param, Of: e.returned.of, Index: e.returned.index}, c.target)
	} else if call := s.In.definingCall(s.Called); call != nil && call.Called.Kind == effects.Param {
		if slices.Contains(c.graph.funcsReturnedBy(call), c.target.Func) {
			callback, result = call.Called, c.target.Func
		}
	}
	e.returned = returnedFunc{}
	if callback.Kind == effects.Param { // the callers decide
		e.returned = returnedFunc{result: result, of: callback.Of, index: callback.Index}
		return true
	}
	passed := c.graph.funcsOf(callback, s.In)
	return len(passed) == 0 || slices.Contains(c.graph.resultsOf(passed...), result)
}

// ensureTarget returns the site's target for a function and an argument, and adds it if it is new.
// The result points into s.Targets, and is valid until the next target is added.
func (s *Site) ensureTarget(f *Func, arg int) *Target {
	for i, t := range s.Targets {
		if t.Func == f && t.Arg == arg {
			return &s.Targets[i]
		}
	}
	isCallback := arg != noArg // a callback counts as concrete, as in cataloguedCallback.target
	s.Targets = append(s.Targets, Target{Func: f, Concrete: isCallback, Arg: arg})
	return &s.Targets[len(s.Targets)-1]
}
