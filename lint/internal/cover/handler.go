// This file follows a request from one handler to the next, and records whether the idempotency key is read before
// the request reaches its last handler.

package cover

import (
	"slices"
	"sync"

	"github.com/evctl/evctl/lint/link"
)

// maxNesting bounds the handlers with the same code that a request passes through.
const maxNesting = 3

// A visit is a handler with the state in which a request reaches the handler. A traversal makes each visit once.
type visit struct {
	handler *value
	keyRead bool
	// inAdapter is true within the handler's own ServeHTTP method. The method of a function type calls its receiver:
	//
	//	func (h appHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) { h(w, r) }
	inAdapter bool
}

// forward executes a call of a handler, as in next.ServeHTTP(w, r). Unlike serve, forward lets the caller go on with
// its own path state, except in a probe. During the setup there is no request, so the handler escapes.
func (in *interpreter) forward(handler *value) {
	switch {
	case !in.inRequest():
		in.escape(handler)
	case in.probe != nil:
		in.serve(handler)
	default:
		in.maybe(func() { in.serve(handler) })
	}
}

// serve gives the current request to a handler, which is nil if it is unknown. Two modes do not run the handler. The
// pairing mode only collects the handler. A probe, which is a trial run of one middleware, ends its path here.
func (in *interpreter) serve(handler *value) {
	if in.pairing {
		in.forwardedTo = append(in.forwardedTo, handler)
		return
	}
	if in.probe != nil {
		in.endProbedPath()
		return
	}
	in.traversal.handlersReached++
	in.keyRead = in.keyRead && in.enforcesKey() // a read counts only if a request without the key is rejected
	outerEnforcesKey := in.enforcesKey
	in.visitHandler(handler)
	in.enforcesKey = outerEnforcesKey
}

// visitHandler follows the request into a handler, unless the traversal has made the same visit.
func (in *interpreter) visitHandler(handler *value) {
	in.steps++
	cannotFollow := handler == nil || in.exhausted() || in.active[handler.code] > maxNesting
	if cannotFollow {
		in.reachUnknownHandler()
		return
	}
	v := visit{handler: handler, keyRead: in.keyRead, inAdapter: slices.Contains(in.adapters, handler)}
	if in.traversal.visited[v] {
		return
	}
	in.traversal.visited[v] = true
	if method := in.serveMethodOf(handler); method != nil && !v.inAdapter {
		in.adapters = append(in.adapters, handler)
		in.serve(method)
		in.adapters = in.adapters[:len(in.adapters)-1]
		return
	}
	in.keyRead = in.keyRead || handler.readsKey
	in.beginHandler(handler, func() { in.invoke(handler, nil) })
	if handler.hasRoutes() {
		in.enterRouter(handler.root())
	}
	if handler.isFunc() {
		in.serveFunc(handler)
	} else {
		in.serveParts(handler)
	}
}

// beginHandler sets in.enforcesKey for a handler that is about to run. The argument run executes the handler.
//
// The handler is probed only when in.enforcesKey is first called. The lenient mode probes at once if the handler
// may read the key, and counts the key as read if the probe succeeds.
func (in *interpreter) beginHandler(handler *value, run func()) {
	if in.keyRead { // an earlier middleware has enforced the key
		in.enforcesKey = func() bool { return true }
		return
	}
	in.enforcesKey = sync.OnceValue(func() bool { return in.rejectsMissingKey(run) })
	if in.lenient && handler.isFunc() && in.MayRead(in.funcs[handler.code.Name]) {
		in.keyRead = in.enforcesKey()
	}
}

// serveFunc executes a handler function. The function is a final handler, and no mere
// middleware, if it never forwards the request or if it changes state before the key is read.
func (in *interpreter) serveFunc(handler *value) {
	reachedBefore := in.traversal.handlersReached
	outerChangedState := in.changedState
	in.changedState = false
	in.maybe(func() { in.invoke(handler, nil) })
	forwards := in.traversal.handlersReached > reachedBefore
	if !forwards || in.changedState {
		in.reachFinalHandler(in.funcs[handler.code.Name])
	}
	in.changedState = outerChangedState
}

// serveParts models a handler without code, which may forward the request to any value that the handler holds.
func (in *interpreter) serveParts(handler *value) {
	standsForOthers := len(handler.wrapped) > 0 || len(handler.alternatives) > 0
	if !standsForOthers { // the handler may answer the request itself
		in.reachUnknownHandler()
	}
	for _, part := range handler.parts() {
		if part.isPlainFunc() { // the part is no handler, but the unseen code may call it to answer the request
			in.escape(part)
			in.reachUnknownHandler()
		} else {
			in.forward(part)
		}
	}
}

// reachUnknownHandler records that the request has reached code that the run does not follow. That code is assumed to
// answer the request without reading the key, so it can only weaken a proof.
func (in *interpreter) reachUnknownHandler() { in.reachFinalHandler(nil) }

// reachFinalHandler records that the request has reached its last handler, which is nil if it is unknown.
func (in *interpreter) reachFinalHandler(handler *link.Func) {
	if in.keyRead || in.pairing {
		return
	}
	t := &in.traversal
	t.arrivedUnread = true
	if t.neverRead { // no handler can weaken the proof further
		return
	}
	readsKeyItself := handler != nil && in.Reads(handler)
	t.neverRead = !readsKeyItself
}
