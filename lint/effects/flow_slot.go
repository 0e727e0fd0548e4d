package effects

import (
	"cmp"
	"go/ast"
	"go/types"

	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file records the flows of functions and channels between slots. A slot is a field,
// a package variable, a parameter or a result; see package valueflow.

// maxSources bounds the functions and slots that one value is traced to.
const maxSources = 64

// callResults holds the sources of each call result that is a function or a channel.
// A function literal also looks up the calls of its enclosing functions.
type callResults map[siteID][]Flow

// A siteID identifies a site within a package.
type siteID struct {
	function string
	index    int
}

// holdsFuncOrChan reports whether a type is a function, a channel or a container of either.
// Only the values of these types are traced through slots.
func holdsFuncOrChan(t types.Type) bool {
	const maxNesting = 4
	for range maxNesting {
		switch underlying(t).(type) {
		case *types.Signature, *types.Chan:
			return true
		}
		t = elem(t)
	}
	return false
}

// sources returns the functions and slots that a value comes from, as flows without a destination.
func (r *flowRecorder) sources(v Value) []Flow {
	owner := r.fn.Key // the function whose parameter or call result v may be
	if v.isCaptured() {
		owner = v.Of
	}
	switch {
	case v.Kind == FuncRef: // Iface is nil, except for a method value such as bus.Publish
		return []Flow{{Func: v.Text, From: v.Iface}}
	case v.isStored(), v.isNewChannel(): // each make(chan T) counts as a slot of its own
		return fromSlot(v.Text)
	case v.Kind == Param:
		return fromSlot(valueflow.Param(owner, v.Index))
	case v.Kind == Result:
		return r.results[siteID{owner, v.Index}]
	}
	parts := v.Parts
	if v.isMapLookup() {
		parts = atMost(1, parts) // the map, without the key
	}
	var flows []Flow
	for _, part := range parts {
		flows = append(flows, r.sources(part)...)
	}
	return atMost(maxSources, flows)
}

// comesFromSlot reports whether a flow that sources returned starts at the slot From, and not at a function.
func (f Flow) comesFromSlot() bool { return f.Func == "" }

// fromSlot returns the sources of a value that is read from one slot.
func fromSlot(slot string) []Flow { return []Flow{{From: &Ref{Name: slot}}} }

// intoSlot records that a value of type t is assigned to a slot. The constants among
// keys tell under which map key or topic the value is registered, such as "created" in:
//
//	s.handlers["created"] = onCreated
func (r *flowRecorder) intoSlot(slot string, t types.Type, v Value, keys ...Value) {
	if !holdsFuncOrChan(t) {
		return
	}
	into := Ref{Name: slot}
	for _, key := range keys {
		if key.Kind == Const {
			into.Args = append(into.Args, key.Text)
		}
	}
	for _, flow := range r.sources(v) {
		isSelfAssignment := flow.comesFromSlot() && flow.From.Name == slot
		if !isSelfAssignment {
			flow.Into = into
			r.add(flow)
		}
	}
}

// intoResult records that the function returns v as its first result. A returned parameter is left out,
// because every caller would otherwise seem to get back the arguments of all callers. Instead, resultSources
// adds the arguments of a call to the result of that one call.
func (r *flowRecorder) intoResult(t types.Type, v Value) {
	if !holdsFuncOrChan(t) {
		return
	}
	for _, flow := range r.sources(v) {
		isOwnSlot := flow.comesFromSlot() && valueflow.IsSlotOf(flow.From.Name, r.fn.Key)
		if !isOwnSlot {
			flow.Into = Ref{Name: valueflow.Result(r.fn.Key)}
			r.add(flow)
		}
	}
}

// intoTaskQueue records a value that is appended to a slice or sent on a channel, if it is a task.
func (r *flowRecorder) intoTaskQueue(t types.Type, v Value) {
	if isTask(t) {
		r.intoSlot(valueflow.Tasks, t, v)
	}
}

// isTask reports whether a type is a function without parameters, apart from a context.
// Such a function can only work on the variables that it captured.
func isTask(t types.Type) bool {
	sig, ok := underlying(t).(*types.Signature)
	if !ok {
		return false
	}
	params := sig.Params()
	takesOnlyContext := params.Len() == 1 && typeText(params.At(0).Type()) == "context.Context"
	return params.Len() == 0 || takesOnlyContext
}

// throughCall records the flows into the parameters of a call site, and the sources of its result.
func (r *flowRecorder) throughCall(index int, call *ast.CallExpr) {
	site := r.body.site(index)
	sig, ok := underlying(r.typeOf(call.Fun)).(*types.Signature)
	hasValuePerArgument := len(site.Args) == len(call.Args) // in a full function, the site may be another call's
	if !ok || !hasValuePerArgument {
		return
	}
	callee := cmp.Or(site.Method, site.Func) // empty for a function value
	if callee != "" {
		for i, arg := range call.Args {
			param := min(i, sig.Params().Len()-1) // variadic arguments share a slot
			keys := site.Args                     // in Subscribe("created", f), f is registered under "created"
			r.intoSlot(valueflow.Param(callee, param), r.typeOf(arg), site.Args[i], keys...)
		}
	}
	if holdsFuncOrChan(firstResult(sig.Results())) {
		r.results[siteID{r.fn.Key, index}] = r.resultSources(callee, call, site.Args)
	}
}

// resultSources returns the sources of a call's result. They include the functions among
// the arguments, because middleware calls the handler that it wraps.
func (r *flowRecorder) resultSources(callee string, call *ast.CallExpr, args []Value) []Flow {
	var flows []Flow
	if callee != "" {
		flows = fromSlot(valueflow.Result(callee))
	}
	for i, arg := range call.Args {
		if holdsFuncOrChan(r.typeOf(arg)) {
			flows = append(flows, r.sources(args[i])...)
		}
	}
	return atMost(maxSources, flows)
}
