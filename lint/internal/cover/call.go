// This file executes calls. It follows the functions of the repository, and models all other (external) code. "The
// key" is the request's idempotency key. A probe is a trial run of one middleware, which shows whether the
// middleware rejects a request without the key.

package cover

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// evalCall executes a call expression and returns its first result.
func (in *interpreter) evalCall(f *frame, n *wiring.Node) *value {
	c := in.evalOperands(f, n)
	in.lastResults = nil // these belong to a call among the operands, or to an earlier call
	switch {
	case in.unreachable: // an operand has ended the path
		return nil
	case c.normalizesMissingKey():
		return c.args[0].value
	case in.probe != nil && c.setsKeyHeader():
		in.probe.key = unknown() // the middleware supplies a key, so the key is no longer missing
		in.afterUnfollowedCall(c)
		return unknown()
	case c.registers():
		return in.register(c)
	case c.makesKeyMiddleware():
		maySkipRequests := derivedShape(valuesOf(c.args)) == wiring.Callback // a function among the options may exempt requests
		return &value{readsKey: !maySkipRequests, shape: wiring.Handler}
	case c.is(catalog.ReadKey):
		return in.readHeader(c)
	case c.callsServeHTTP():
		in.forward(c.receiver[0])
		return unknown()
	case in.callsHandlerValue(c):
		in.forward(c.fn)
		return unknown()
	case in.canSkip(c):
		in.noteStateChange(c.site)
		in.afterUnfollowedCall(c)
		return unknown()
	case c.hasKnownCallee():
		return in.apply(c.fn, c.args, c.result)
	}
	result := in.callUnresolved(c)
	in.noteStateChange(c.site)
	in.afterUnfollowedCall(c)
	return result
}

// readHeader models r.Header.Get(name). The value of any header but the key is unknown.
func (in *interpreter) readHeader(c *call) *value {
	if !c.namesKeyHeader() {
		in.afterUnfollowedCall(c)
		return unknown()
	}
	in.keyRead = true
	return in.key()
}

// afterUnfollowedCall accounts for a callee that was not executed, or is only one of several candidates. Its further
// results are unknown, and it may have changed a struct in which a probed middleware keeps the key.
func (in *interpreter) afterUnfollowedCall(c *call) {
	in.lastResults = nil
	if in.probe == nil {
		return
	}
	operands := slices.Concat(c.receiver, valuesOf(c.args))
	if slices.ContainsFunc(operands, (*value).holdsAllocation) {
		in.probe.structEscaped = true
	}
}

// callsHandlerValue recognises next(w, r). Within a request, a handler method of an unresolved interface counts too.
func (in *interpreter) callsHandlerValue(c *call) bool {
	if c.callee.Shape != wiring.Handler {
		return false
	}
	isUnresolvedMethod := c.callee.Op == wiring.Method && c.fn == nil
	callsFunctionValue := !c.direct
	return callsFunctionValue || (in.inRequest() && isUnresolvedMethod)
}

// canSkip reports whether a call within a request cannot matter to the proof, so that the callee need not be executed.
func (in *interpreter) canSkip(c *call) bool {
	if !in.inRequest() || !c.direct {
		return false
	}
	calleeTakesRequest := c.callee.Shape == wiring.Handler || c.callee.Shape == wiring.Reader
	resultAffectsRouting := c.result != wiring.Other
	if calleeTakesRequest || resultAffectsRouting || slices.ContainsFunc(c.args, argument.mayLeadToHandler) {
		return false
	}
	if isExternal := c.fn == nil; isExternal {
		return true
	}
	if in.probe != nil { // the callee may decide whether the request is rejected, as valid(key) does
		return false
	}
	// A callee such as isWrite(r.Method) may decide whether the key is read.
	isHTTPMethod := func(a argument) bool { return a.value.constant() == literal(in.method) }
	return !slices.ContainsFunc(c.args, isHTTPMethod)
}

// noteStateChange records whether a call that was not executed changes state before the key is read.
func (in *interpreter) noteStateChange(site *link.Site) {
	if !in.changedState && !in.keyRead {
		in.changedState = in.Changes(site)
	}
}

// apply calls a function value and returns its first result, which has the given shape.
func (in *interpreter) apply(fn *value, args []argument, result wiring.Shape) *value {
	switch {
	case fn == nil || in.exhausted():
		return nil
	case fn.readsKey:
		return wrapInKeyMiddleware(args)
	case len(fn.alternatives) > 0:
		return in.applyOneOf(fn.alternatives, args, result)
	case fn.isFunc():
		return in.invoke(fn, valuesOf(args))
	}
	return in.callExternal(args, result)
}

// wrapInKeyMiddleware returns a handler that reads the key and then forwards the request to the arguments.
func wrapInKeyMiddleware(args []argument) *value {
	return &value{readsKey: true, wrapped: valuesOf(args), shape: wiring.Handler}
}

// applyOneOf calls each of several possible callees and joins the results.
func (in *interpreter) applyOneOf(callees []*value, args []argument, result wiring.Shape) *value {
	in.steps++
	var results []*value
	in.oneOf(len(callees), func(i int) {
		results = append(results, in.apply(callees[i], args, result))
	})
	in.lastResults = nil
	return join(results...)
}

// callUnresolved executes a call whose callee is unknown: one of the targets in the call graph, or external code.
func (in *interpreter) callUnresolved(c *call) *value {
	if c.callsPavedroadWrap() {
		wrap := &value{readsKey: true}
		return in.apply(wrap, c.args, c.result)
	}
	// A call that returns a handler is left to callExternal, which keeps the wrapped handlers behind the result.
	// The result of a target would escape, and so get requests that no middleware has seen.
	if c.result != wiring.Handler {
		in.callTargets(c)
	}
	in.escape(c.receiver...)
	result := in.callExternal(c.args, c.result)
	result.allocated = c.makesRouter() // the interpreter sees every use of a new router
	return result
}

// callTargets executes each callee that the call graph has for a call site. The results escape.
func (in *interpreter) callTargets(c *call) {
	isCallback := func(t link.Target) bool { return t.Arg >= 0 }
	targets := slices.DeleteFunc(slices.Clone(c.site.Targets), isCallback)
	if len(targets) == 0 {
		return
	}
	in.oneOf(len(targets), func(i int) {
		fn := &value{code: in.code[targets[i].Key]}
		if fn.code == nil { // the target does not deal with routing
			return
		}
		if isMethod := targets[i].Recv != ""; isMethod {
			fn.receiver = []*value{unknown()}
		}
		in.escape(in.invoke(fn, valuesOf(c.args)))
	})
	in.unreachable = false // the callee may be none of the targets
}

// callExternal models a call of external code. If the result is a handler, as with otelhttp.NewHandler(h, name),
// the result forwards requests to the handlers among the arguments. All other arguments escape.
func (in *interpreter) callExternal(args []argument, result wiring.Shape) *value {
	v := &value{createdIn: in.region, shape: derivedShape(valuesOf(args))}
	for _, a := range args {
		switch {
		case !a.servesRequests():
			in.escape(a.value)
		case result == wiring.Handler:
			v.wrapped = append(v.wrapped, a.value)
		default: // the external code may call the handler at once
			in.noteForwarding()
			in.escape(a.value)
		}
	}
	return v
}
