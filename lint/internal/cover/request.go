// This file sends abstract requests to the routers and handlers that the setup has built. "The key" is a request's
// idempotency key.

package cover

import "slices"

// A requestState holds the interpreter's state about the request that is being sent.
type requestState struct {
	method    string // the HTTP method; empty during the setup
	traversal traversal
	probe     *probe // nil unless a middleware is being probed

	// enforcesKey reports whether the current handler rejects a request without a key.
	// The function is lazy, because the answer costs two probes.
	enforcesKey  func() bool
	changedState bool     // the current handler changed state before the key was read
	adapters     []*value // the values whose ServeHTTP method is executing
	forwardedTo  []*value // in pairing mode, the handlers that were given the request

	// entered has an entry for each router that got a request.
	// The entry is true if the key of every such request had been read before.
	entered map[*value]bool
	// protected caches the result of the method protects for each middleware.
	protected map[*value]bool
}

func (in *interpreter) inRequest() bool { return in.method != "" }

// A traversal records the path of one request through the handlers.
type traversal struct {
	visited         map[visit]bool
	handlersReached int  // how often a handler was given the request
	arrivedUnread   bool // a final handler got the request before the key was read
	neverRead       bool // such a handler is not known to read the key itself
}

// proof returns the proof that a finished traversal gives.
func (t traversal) proof() Proof {
	switch {
	case t.neverRead:
		return None
	case t.arrivedUnread:
		return ByHandler
	}
	return ByMiddleware
}

// sendRequests sends a request with the current method to each place where a client may reach the program:
// to the handlers that have escaped (in.exposed), and to the routers that no such request has entered.
func (in *interpreter) sendRequests() {
	in.entered = map[*value]bool{}
	in.protected = map[*value]bool{}
	mounted := in.mountedRouters()
	served := in.serveExposed(0)      // repeated below, because each request may expose further handlers
	in.enterRemainingRouters(mounted) // outer routers first, because their middleware covers the mounted routers
	served = in.serveExposed(served)
	in.enterRemainingRouters(nil) // no router is postponed any longer
	in.serveExposed(served)
}

// mountedRouters returns the routers to which a route of another router leads.
// Its requests start with the key read, so that they weaken no proof.
func (in *interpreter) mountedRouters() map[*value]bool {
	mounted := map[*value]bool{}
	for _, r := range in.routers {
		in.traverse(withKeyRead, func() { in.enterRouter(r) })
		for other := range in.entered {
			if other != r {
				mounted[other] = true
			}
		}
		clear(in.entered)
	}
	return mounted
}

// serveExposed sends a request to each value in in.exposed[next:], and returns the index of the first value that a
// later call must serve.
func (in *interpreter) serveExposed(next int) int {
	for ; next < len(in.exposed); next++ { // a request may expose further values
		in.traverse(withKeyUnread, func() { in.serve(in.exposed[next]) })
	}
	return next
}

// enterRemainingRouters sends a request to each router that has had none and is not postponed.
// A router of unknown origin always gets a request, because external code may serve that router.
func (in *interpreter) enterRemainingRouters(postponed map[*value]bool) {
	for _, r := range in.routers {
		_, entered := in.entered[r]
		isDue := !entered && !postponed[r]
		hasUnknownOrigin := !r.allocated
		if isDue || hasUnknownOrigin {
			in.traverse(withKeyUnread, func() { in.enterRouter(r) })
		}
	}
}

// The states in which the request of a traversal may start.
const (
	withKeyRead   = true
	withKeyUnread = false
)

// traverse runs a new traversal, whose request starts with the key read or unread, and returns the outcome.
func (in *interpreter) traverse(keyRead bool, run func()) traversal {
	outer := in.traversal
	outerEnforcesKey := in.enforcesKey
	in.traversal = traversal{visited: map[visit]bool{}}
	in.enforcesKey = func() bool { return keyRead }
	in.maybe(func() {
		in.pathState = pathState{keyRead: keyRead}
		run()
	})
	finished := in.traversal
	in.traversal = outer
	in.enforcesKey = outerEnforcesKey
	return finished
}

// enterRouter sends the request to each route of a root router, and records the proofs.
func (in *interpreter) enterRouter(root *value) {
	keyRead := in.keyRead
	alwaysRead, entered := in.entered[root]
	// After the first request, only the first one with an unread key can weaken a proof.
	mayWeakenProof := !entered || (alwaysRead && !keyRead)
	if !mayWeakenProof {
		return
	}
	in.entered[root] = keyRead
	for _, r := range root.routes {
		covered := keyRead || slices.ContainsFunc(r.allMiddleware(), in.protects)
		t := in.traverse(covered, func() { in.serve(r.handler) })
		in.proofs.weaken(endpoint{r.pos, in.method}, t.proof())
	}
}
