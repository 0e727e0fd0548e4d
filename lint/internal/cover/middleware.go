// This file decides whether a middleware enforces the idempotency key ("the key"). To forward a request is to
// pass it to the next handler. The flag in.unreachable is true once the current path has ended.

package cover

import "github.com/evctl/evctl/lint/internal/wiring"

// protects reports whether a middleware reads the key before it forwards any request,
// and rejects a request without the key.
func (in *interpreter) protects(m middleware) bool {
	if m.value == nil {
		return false
	}
	if result, cached := in.protected[m.value]; cached {
		return result
	}
	var result bool
	if m.shape == wiring.Wrapper {
		result = in.wrapperProtects(m.value)
	} else {
		result = in.chainedHandlerProtects(m.value)
	}
	in.protected[m.value] = result
	return result
}

// wrapperProtects implements protects for a middleware of the form func(next http.Handler) http.Handler.
// It wraps an unknown handler, and checks that no request reaches that handler with its key unread.
func (in *interpreter) wrapperProtects(wrapper *value) bool {
	t := in.traverse(withKeyUnread, func() {
		next := argument{unknown(), wiring.Handler}
		handler := in.apply(wrapper, []argument{next}, wiring.Handler)
		in.serve(handler)
	})
	return !t.arrivedUnread
}

// chainedHandlerProtects implements protects for a middleware of the form func(c *gin.Context).
// The router forwards the request when such a middleware returns.
func (in *interpreter) chainedHandlerProtects(handler *value) bool {
	run := func() {
		in.apply(handler, nil, wiring.Other)
		if in.probe != nil { // a path that returns forwards the request
			in.endProbedPath()
		}
	}
	enforced := false
	t := in.traverse(withKeyUnread, func() {
		in.beginHandler(handler, run)
		run()
		returnsWithKeyRead := in.keyRead && !in.unreachable
		enforced = handler.readsKey || (returnsWithKeyRead && in.enforcesKey())
	})
	forwardsUnread := t.arrivedUnread // as with c.Next() before the read
	return enforced && !forwardsUnread
}

// A probe is a run of one middleware alone: a path ends where the middleware forwards the request.
// A branch with an unknown condition takes both arms, so a probe misses no path.
type probe struct {
	key           *value // the idempotency key of the request
	structEscaped bool   // external code was given a struct, and may have replaced a key in a field
	mayForward    bool   // some path forwards the request
	mayReject     bool   // some path does not forward the request
}

// rejectsMissingKey reports whether a middleware forwards some requests, but no request without a key.
// In a lenient run it is enough that the middleware forwards some requests and rejects others.
func (in *interpreter) rejectsMissingKey(run func()) bool {
	withAnyKey := in.runProbe(unknown(), run)
	if !withAnyKey.mayForward || !withAnyKey.mayReject {
		return false
	}
	if in.lenient {
		return true
	}
	withoutKey := in.runProbe(&value{known: missingKey}, run)
	return !withoutKey.mayForward
}

// runProbe probes a middleware with a request that has the given key. The argument run executes the middleware.
func (in *interpreter) runProbe(key *value, run func()) *probe {
	p := &probe{key: key}
	outerActive := in.active
	in.probe = p
	in.active = map[*wiring.Node]int{} // the middleware may be executing already, which is no recursion
	in.traverse(withKeyUnread, func() {
		run()
		if !in.unreachable { // forwarding ends a path, so a path that gets here has not forwarded the request
			p.mayReject = true
		}
	})
	in.probe = nil
	in.active = outerActive
	return p
}

// key returns the idempotency key of the current request, which is unknown outside of a probe.
func (in *interpreter) key() *value {
	if in.probe == nil {
		return unknown()
	}
	return in.probe.key
}

// isIntactKey reports whether a value is the key of the current probe, and external code cannot have replaced the key.
func (in *interpreter) isIntactKey(v *value) bool {
	return in.probe != nil && v == in.probe.key && !in.probe.structEscaped
}

// noteForwarding tells the current probe, if there is one, that the current path may forward the request.
func (in *interpreter) noteForwarding() {
	if in.probe != nil && !in.unreachable {
		in.probe.mayForward = true
	}
}

// endProbedPath ends a path of the current probe at the point where the middleware forwards the request.
func (in *interpreter) endProbedPath() {
	in.noteForwarding()
	in.unreachable = true
}
