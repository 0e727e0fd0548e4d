package rules

// This file decides which function of a call chain must give a request its idempotency key.

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/link"
)

// requestsOf returns the requests that a function must give a key, once each.
func requestsOf(p *link.Program, f *link.Func) (requests []*link.Effect) {
	for e := range effectsAt(f.Sites) {
		if !ownsKey(p, e) || isExempt(p, e) {
			continue
		}
		isSameCall := func(other *link.Effect) bool {
			sameSites := other.Site == e.Site && other.At() == e.At()
			if hasKeyParameter(e) { // one site may reach several functions of an SDK, and each needs its own key
				return sameSites && other.Func == e.Func
			}
			return sameSites
		}
		if !slices.ContainsFunc(requests, isSameCall) {
			requests = append(requests, e)
		}
	}
	return requests
}

// isExempt reports whether a request needs no key, because it notifies or seems to read.
func isExempt(p *link.Program, request *link.Effect) bool {
	return !isCertainPayment(p, request) && (needsNoKey(p, request) || seemsToRead(request))
}

// seemsToRead reports whether an HTTP request is made by a function with a name such as Search.
func seemsToRead(request *link.Effect) bool {
	if hasKeyParameter(request) || request.Kind == catalog.RPC {
		return false
	}
	builderReads := request.Kind == catalog.Request && readsByName(request.At().In.Name)
	return builderReads || readsByName(request.Site.In.Name)
}

// ownsKey reports whether an effect is a request that changes state, and the effect's function must give it a key.
// Each function of a call chain has the effect. The owner is the innermost handwritten function that:
//   - for plain HTTP, knows the method and sends the request;
//   - for an SDK call, builds the parameters;
//   - for an RPC, names the procedure.
//
// A caller is an owner too if the URL that it passes makes the request a payment.
func ownsKey(p *link.Program, e *link.Effect) bool {
	switch {
	case e.Kind == catalog.Request:
		sendsChange := changesState(p, e) && anySiteLeadsTo(e.Site.In.Sites, catalog.Send)
		if !sendsChange {
			return false
		}
		isInnermost := !calleeSends(p, e)
		return isInnermost || becomesPayment(p, e)
	case e.Kind == catalog.Mutate && hasKeyParameter(e):
		return sdkCallChangesState(p, e) && buildsParams(p, e)
	case e.Kind == catalog.Mutate:
		if !sdkCallChangesState(p, e) {
			return false
		}
		isInnermost := !hasHandwrittenCallee(e)
		return isInnermost || becomesPayment(p, e)
	case e.Kind == catalog.RPC && movesMoney(procedure(p, e)):
		calleePays := hasHandwrittenCallee(e) && movesMoney(procedure(p, e.Next))
		return !calleePays
	}
	return false
}

// buildsParams reports whether the effect's own function builds the parameters of an SDK call, which hold its key.
// In this example, cancel builds them, and pay only passes them on:
//
//	func cancel()                         { pay(&stripe.RefundParams{…}) }
//	func pay(params *stripe.RefundParams) { refund.New(params) }
func buildsParams(p *link.Program, call *link.Effect) bool {
	hasCallers := len(call.Site.In.Callers) > 0 // without a caller, no other function could own the key
	if isGivenParams(p, call) && hasCallers {
		return false
	}
	if hasHandwrittenCallee(call) {
		return isGivenParams(p, call.Next) // otherwise the parameters are built further down the chain
	}
	return true
}

// isGivenParams reports whether the effect's function receives the parameters of an SDK call from its caller:
//
//	func pay(params *stripe.RefundParams) { refund.New(params) }
func isGivenParams(p *link.Program, call *link.Effect) bool {
	params := p.Role(call, catalog.Value)
	if params.Kind != effects.Param {
		return false
	}
	// In run(refund.New, params), the code that runs the callback supplies the parameters.
	isPassedOn := slices.ContainsFunc(call.At().Targets, func(t link.Target) bool { return t.Library && isCallback(t) })
	if isPassedOn {
		return false
	}
	funcKey, declarerKey := call.Site.In.Key, params.Of
	ofEnclosingFunc := naming.IsLiteralOf(funcKey, declarerKey)
	return !isCaptured(params) || ofEnclosingFunc
}

// calleeSends reports whether a callee that is written by hand knows the method of a request, and sends it.
func calleeSends(p *link.Program, request *link.Effect) bool {
	if isDirectCall(request) {
		return false
	}
	callee := request.Next.Site.In
	knowsMethod := p.Role(request.Next, catalog.Method).Kind == effects.Const
	return !callee.Generated && knowsMethod && anySiteLeadsTo(callee.Sites, catalog.Send)
}

// becomesPayment reports whether a function turns a helper's request into a payment, by the URL that it passes:
//
//	c.post(ctx, "/v1/refunds", body)
//
// The request must not be a direct call.
func becomesPayment(p *link.Program, request *link.Effect) bool {
	inHelper := request.Next
	if !isPayment(p, request) || isPayment(p, inHelper) {
		return false
	}
	addsPart := len(urlParts(request)) > len(urlParts(inHelper))
	if !addsPart {
		return false
	}
	if isCertainPayment(p, request) {
		return true
	}
	// Only the function's name suggests a payment. That is not enough if the helper chooses the endpoint.
	paths := len(urlPaths(request))
	helperSuppliesAllPaths := paths > 0 && paths <= len(urlPaths(inHelper))
	return !helperSuppliesAllPaths
}

// hasHandwrittenCallee reports whether a callee in an effect's call chain is not generated.
func hasHandwrittenCallee(e *link.Effect) bool {
	return slices.ContainsFunc(e.Through(), func(f *link.Func) bool { return !f.Generated })
}
