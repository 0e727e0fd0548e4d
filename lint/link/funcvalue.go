package link

import (
	"cmp"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file finds the points-to set of a function value: the functions that the value may hold.
// The parameter named in is always the function in which the value occurs.

// funcsOf returns the functions that a value of the function in may hold.
func (g *callGraph) funcsOf(v effects.Value, in *Func) []*Func {
	switch v.Kind {
	case effects.FuncRef:
		return g.funcsNamedBy(v, in)
	case effects.Field, effects.Global:
		slot := v.Text
		return g.funcsStoredIn(slot, in)
	case effects.Recv: // of a named function type
		return g.funcsStoredIn(in.Recv, in)
	case effects.Local, effects.Unknown:
		return g.funcsOfParts(v, in)
	case effects.Result:
		if call := in.definingCall(v); call != nil {
			return g.funcsBehindResult(call)
		}
	}
	return nil
}

// funcsNamedBy returns the function that a reference names, or the implementations of an interface's method value.
func (g *callGraph) funcsNamedBy(ref effects.Value, in *Func) []*Func {
	if ref.Iface != nil { // as in bus.Publish, without a call
		iface, signature := *ref.Iface, ref.Text
		iface.Args = substituteAll(iface.Args, in.Args)
		return g.methods(iface, substitute(signature, in.Args), in)
	}
	funcKey := ref.Text
	var typeArgs []string
	if inSameDeclaration(funcKey, in.Key) { // a closure shares the type arguments of its declaration
		typeArgs = in.Args
	}
	if f := g.node(funcKey, typeArgs); f != nil {
		return []*Func{f}
	}
	return nil
}

// funcsOfParts returns the functions in the parts of a value. Only the parts of a
// local variable are followed to other variables and to the results of calls.
func (g *callGraph) funcsOfParts(v effects.Value, in *Func) []*Func {
	var funcs []*Func
	isLocal := v.Kind == effects.Local
	for _, part := range v.Parts {
		call := in.definingCall(part)
		switch {
		case part.Kind == effects.FuncRef || isStored(part):
			funcs = append(funcs, g.funcsOf(part, in)...)
		case isLocal && part.Kind == effects.Local:
			funcs = append(funcs, g.funcsOf(part, in)...)
		case isLocal && call != nil:
			funcs = append(funcs, g.funcsReturnedBy(call)...)
		}
	}
	return funcs
}

// funcsStoredIn returns the functions that flow into a slot or a named function type.
// Queued tasks are left out: a task counts at the call that queues it (see tasksOf).
func (g *callGraph) funcsStoredIn(slot string, in *Func) []*Func {
	if !g.slots.hasSources(slot) {
		return nil
	}
	queueing := g.slots.queueingSources(slot)
	var funcs []*Func
	for _, flow := range g.slots.sources(slot).funcs {
		isQueued := queueing[flow.Into.Name] // as the argument is in tx.AfterCommit(func() { … })
		if isQueued && g.decls.isTask(flow.Func) {
			continue
		}
		methodOwner := flow.From // the interface of a method value, or nil for any other function
		ref := effects.Value{Kind: effects.FuncRef, Text: flow.Func, Iface: methodOwner}
		funcs = append(funcs, g.funcsNamedBy(ref, in)...)
	}
	return funcs
}

// funcsReturnedBy returns the functions that the callees of a site return.
func (g *callGraph) funcsReturnedBy(call *Site) []*Func {
	var funcs []*Func
	for _, t := range call.Targets {
		if t.isCallee() {
			funcs = append(funcs, g.resultsOf(t.Func)...)
		}
	}
	if param := call.Called; param.Kind == effects.Param { // the callbacks of all callers; see bindReturned
		slot := valueflow.Param(cmp.Or(param.Of, call.In.Key), param.Index)
		funcs = append(funcs, g.resultsOf(g.funcsStoredIn(slot, call.In)...)...)
	}
	return funcs
}

// resultsOf returns the functions that some functions return.
func (g *callGraph) resultsOf(funcs ...*Func) (results []*Func) {
	for _, f := range funcs {
		results = append(results, g.funcsStoredIn(valueflow.Result(f.Key), f)...)
	}
	return results
}

// funcsBehindResult returns the functions that may run when the result of a call is called:
// the returned functions, and the function arguments, which the result may wrap.
//
//	h := withLogging(handle) // h runs the closure of withLogging, and handle
func (g *callGraph) funcsBehindResult(call *Site) []*Func {
	funcs := g.funcsReturnedBy(call)
	resolved := len(call.Targets) > 0
	if resolved && len(funcs) == 0 {
		return nil // the callees are known and return no function, so the result wraps nothing
	}
	for _, arg := range call.Args {
		// An inner wrapper is withAuth in withLogging(withAuth(handle)). Only an earlier call counts, so the recursion ends.
		isInnerWrapper := resolved && arg.Kind == effects.Result && arg.Index < call.Index
		if arg.Kind == effects.FuncRef || isInnerWrapper {
			funcs = append(funcs, g.funcsOf(arg, call.In)...)
		}
	}
	return funcs
}

// registeredAt returns the functions that a site passes to a catalogued library as its callback.
func (g *callGraph) registeredAt(s *Site) []*Func { return g.funcsOf(s.Roles[catalog.Func], s.In) }
