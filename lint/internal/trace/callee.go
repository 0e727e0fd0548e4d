package trace

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the functions that a call may run. The targets of a call are the callees that package link has
// found for all callers. A walk may narrow them for its own chain of callers, and enters each as a [Frame].

// A resolution holds the callees of one call.
type resolution struct {
	frames   []*Frame
	waits    Value // the parameter whose argument decides the callee, if no caller is chosen yet (see Value.Open)
	complete bool  // the call runs no other function
	foreign  bool  // the call may run a function that a library has returned, which link does not know
}

// isFollowed reports whether the call has callees, and all of them have frames.
func (r resolution) isFollowed() bool { return r.complete && len(r.frames) > 0 }

// Callees returns a frame for each function with a body that a call may run.
func (w Walk) Callees(call Ref) []*Frame { return w.resolve(call).frames }

// resolve returns the callees of a call. It keeps the answer, unless a limit has cut the search short.
func (w Walk) resolve(call Ref) resolution {
	key := cacheKey{Ref: call, context: w.Context, reach: w.Reach, only: w.Only}
	found, ok := w.callees[key]
	if ok {
		return found
	}
	if call.Frame.depth >= MaxCalls {
		return resolution{} // incomplete, so the call counts as unknown code
	}
	w.beginQuery()
	defer w.endQuery()
	w.callees[key] = resolution{} // ends recursion
	if callsValue(call.Def()) {
		found = w.resolveValue(call)
	} else {
		found = w.resolveNamed(call)
	}
	w.callees[key] = found
	if w.exhausted() {
		delete(w.callees, key)
	}
	return found
}

// callsValue reports whether a node is the call of a function value.
func callsValue(n *lineage.Node) bool {
	namesCallee := n.Key != ""
	return n.Op == lineage.Call && !namesCallee
}

// resolveValue resolves the call of a function value, as in f := charge; f(). If the trace does not find all
// functions that the value may be, resolveValue adds the callees that package link has found.
func (w Walk) resolveValue(call Ref) resolution {
	const calledValue = 0 // the operand that holds f in f()
	found := w.functionsIn(call, calledValue)
	if found.complete {
		return found
	}
	targets := call.Frame.targets[call.Node]
	found.frames = w.enterTargets(found.frames, call, targets)
	found.complete = len(targets) > 0 && !found.foreign
	return found
}

// resolveNamed resolves the call of a function or a method.
func (w Walk) resolveNamed(call Ref) resolution {
	found := resolution{complete: true}
	targets := call.Frame.targets[call.Node]
	// The type of the receiver narrows the targets only if the walk chooses one caller or one conversion.
	usesReceiverType := w.Reach == Bound || w.Only.Frame != nil
	if len(targets) > 1 && usesReceiverType {
		targets, found.waits = w.dispatch(call, targets)
	}
	found.frames = w.enterTargets(nil, call, targets)
	return found
}

// enterTargets appends a frame for each target that has a body and no frame yet.
func (w Walk) enterTargets(frames []*Frame, call Ref, targets []*link.Func) []*Frame {
	for _, target := range targets {
		entered := slices.ContainsFunc(frames, func(f *Frame) bool { return f.Key == target.Key })
		if !entered && w.Declaration(target.Key).HasBody() {
			frames = append(frames, w.Enter(call, target.Key))
		}
	}
	return frames
}

// Callbacks returns a frame for each function with a body that a call is given as an operand.
func (w Walk) Callbacks(call Ref, operand int) []*Frame {
	if call.Frame.depth >= MaxCalls {
		return nil
	}
	return w.functionsIn(call, operand).frames
}

// functionsIn returns the functions that an operand of a call may hold. Operand 0 is the called value.
func (w Walk) functionsIn(call Ref, operand int) resolution {
	w.Stop = nil
	w.Unbox = true
	found := resolution{complete: true}
	for _, origin := range w.Origins(Value{Ref: call.In(operand)}) {
		funcKey := origin.Def().Text // if the origin is a Func
		switch {
		case origin.Is(lineage.Func) && w.Declaration(funcKey).HasBody():
			found.frames = append(found.frames, w.enter(call, funcKey, origin.Ref))
		case isOpenParamOrElement(origin): // a caller decides; for a field, package link knows the functions
			found.waits = origin
			found.complete = false
		case addsNoCallee(origin.Def()):
			continue
		case origin.Is(lineage.Result): // f := lib.Handler()
			found.foreign = true
			found.complete = false
		default:
			found.complete = false
		}
	}
	if len(found.frames) == 0 { // a value that seems to be always nil is not taken as understood
		found.complete = false
	}
	return found
}

// addsNoCallee reports whether an origin of a function value or a receiver can be ignored. A nil value runs no
// function, and a call that has got the value as an operand is assumed not to replace it.
func addsNoCallee(origin *lineage.Node) bool {
	return origin.Op == lineage.Zero || origin.Op == lineage.After
}

// yields returns the values that an iterator gives to a variable of a range loop, or nil unless all are known.
// The variable is an Element of the iterator. For v below, the result is b:
//
//	seq := func(yield func(K, V) bool) { yield(a, b) }
//	for k, v := range seq { … }
func (w Walk) yields(variable Ref) (out []Ref) {
	w.Stop = nil
	w.Unbox = true
	operand := 1 // of the call of yield
	if variable.Def().Is(lineage.YieldedSecond) {
		operand = 2
	}
	ranged := variable.In(0)
	for _, iterator := range w.Origins(Value{Ref: ranged}) {
		funcKey := iterator.Def().Text
		if !iterator.Is(lineage.Func) || !naming.IsLiteral(funcKey) {
			return nil
		}
		yield := iterator.To(iterator.Frame.Find(lineage.Param, funcKey, 1)) // the iterator's only parameter
		for _, use := range w.Uses(Value{Ref: yield}) {
			if !use.callsTracedValue() { // yield goes to code that may call it with other values
				return nil
			}
			out = append(out, use.In(operand))
		}
	}
	return out
}

// dispatch narrows the implementations of an interface's method to those whose type the receiver may have.
// When in doubt, it returns all targets. If the receiver comes from a parameter whose caller is not chosen,
// it also returns that parameter as waits.
func (w Walk) dispatch(call Ref, targets []*link.Func) (fitting []*link.Func, waits Value) {
	w.Stop = nil
	w.Unbox = false // the trace ends at each conversion to the interface, which names the type
	receiver := call.In(0)
	for _, origin := range w.Origins(Value{Ref: receiver}) {
		dynamicType := origin.Type.Def().Key
		method := slices.IndexFunc(targets, func(f *link.Func) bool { return f.Recv == dynamicType })
		hasMethod := method >= 0
		switch {
		case origin.Open:
			return targets, origin
		case origin.Is(lineage.Box) && hasMethod:
			fitting = append(fitting, targets[method])
		case !addsNoCallee(origin.Def()): // the type is not known
			return targets, Value{}
		}
	}
	if len(fitting) == 0 { // no origin names a type
		return targets, Value{}
	}
	return fitting, Value{}
}

// isOpenParamOrElement reports whether a value is a parameter whose caller is not chosen, or an element of one.
func isOpenParamOrElement(v Value) bool {
	isWholeOrElement := len(v.Path) <= 1 && !v.InField() // f or fs[i], but not s.f or fs[i][j]
	return v.Open && isWholeOrElement
}
