package probe

import (
	"net/http"
	"slices"
	"time"
)

// interrupted sends the request while the vendor acts and then fails. It returns the answer and the vendor's calls.
func (t *trial) interrupted(c call) (*exchange, []vendorCall) {
	t.stub.set(failAfterAct)
	e := t.attempt(c.request())
	t.stub.set(accept)
	calls := t.stub.take()
	if e.err != nil || len(calls) == 0 {
		t.screen(e)
		t.inconclusive("the request got %s without a call to the vendor stub", e)
	}
	return e, calls
}

// recovers retries an operation whose vendor calls were interrupted: it must complete, and the vendor must act once.
func (t *trial) recovers(c call, start time.Time, calls []vendorCall, after string) {
	last := t.settle(c.request(), start)
	if n := vendorEffects(append(calls, t.stub.take()...)); n > t.target.vendorEffects && !t.decided() {
		t.result.Counted = ByStub
		t.fail("%s, the vendor acted %d times instead of %d, because the retry had no key or a new one", after, n, t.target.vendorEffects)
	}
	t.atMostOnce(c, after+", the operation", last)
	if last.marker() == "" && !t.sticks(c, last) { // a stored 502 or 503 is the service's own
		t.screen(last)
	}
	t.completed(last, after)
	if t.once(c, after+", the operation", last); !t.decided() && !t.target.Counter.set() {
		t.result.Counted = ByStub
	}
}

// sticks reports whether a server error belongs to the key: a new key succeeds, and then the call gets the error again.
func (t *trial) sticks(c call, last *exchange) bool {
	return last.status >= http.StatusInternalServerError && last.unreadable() == "" &&
		t.execute(t.prepare().request()).ok() && t.attempt(c.request()).status == last.status
}

// unknownOutcome (P-18).
func unknownOutcome(t *trial) {
	c, start := t.prepare(), time.Now()
	first, calls := t.interrupted(c)
	if first.ok() {
		t.inconclusive("the service answered %s although the vendor failed, so no outcome was unknown", first)
	}
	t.recovers(c, start, calls, "after the vendor acted and failed")
	if _, ok := first.retryAfter(); first.status != http.StatusConflict && (first.status != http.StatusServiceUnavailable || !ok) {
		t.deviates("an unknown outcome got %s, not 503 with Retry-After", first)
	}
	t.pass("after the vendor acted and failed, the retry completed and the vendor acted once")
}

// derivedKey (P-19).
func derivedKey(t *trial) {
	t.result.Counted = ByStub
	t.execute(t.prepare().request())
	earlier := t.stub.take()
	for i, call := range earlier {
		if call.key == "" {
			t.fail("the call %s to the vendor has no Idempotency-Key", call.endpoint)
		} else if slices.ContainsFunc(earlier[:i], func(c vendorCall) bool { return c.key == call.key && c.endpoint != call.endpoint }) {
			t.fail("two steps of one operation sent the vendor the same key")
		}
	}
	c, start := t.prepare(), time.Now()
	_, failed := t.interrupted(c)
	last := t.settle(c.request(), start)
	retried := t.stub.take()
	calls := slices.Concat(failed, retried)
	switch {
	case vendorEffects(slices.Concat(earlier, calls)) < vendorEffects(earlier)+vendorEffects(calls):
		t.fail("two operations sent the vendor the same key, so the vendor ignores the second")
	case vendorEffects(calls) > t.target.vendorEffects:
		t.fail("the retry of an operation sent the vendor a new key, so the vendor acts twice")
	case len(retried) == 0 && !last.ok():
		t.inconclusive("the retry got %s without calling the vendor, so its key is unknown", last)
	}
	t.pass("every call to the vendor had a key, the same in a retry and another for another operation")
}

// takeover (P-17).
func takeover(t *trial) {
	c := t.prepare()
	stalled := t.stub.set(stall)
	first, done := t.start(c.request())
	select {
	case <-stalled:
	case <-done:
		t.screen(first)
		t.inconclusive("the request got %s without waiting for the vendor stub", first)
		return
	}
	start := time.Now()
	if t.restart(); t.decided() {
		return
	}
	<-done
	t.stub.set(accept)
	if first.err == errTimeout || first.err == nil && first.status != http.StatusBadGateway && first.status != http.StatusGatewayTimeout {
		t.inconclusive("the restart did not interrupt the request; it must kill the service, not stop it gracefully")
	}
	t.awaitService(c.unsigned)
	t.recovers(c, start, t.stub.take(), "after a crash behind the vendor's effect")
	t.pass("after a crash behind the vendor's effect, the retry completed and the vendor acted once")
}

// deadline (P-23) requires that the first call, the request and all further attempts end within the operation's timeout.
func deadline(t *trial) {
	c, limit := t.prepare(), t.target.Timeout
	t.result.Counted = ByStub
	defer func(usual time.Duration) { t.client.timeout = usual }(t.client.timeout)
	t.client.timeout += limit // a probe that hangs up would end the call for the service
	stalled, overdue := t.stub.set(stall), time.After(limit)
	end := time.After(limit + t.Waits.Stall) // the last attempt may use all the time that is left
	first, done := t.start(c.request())
	select {
	case <-stalled:
	case <-done:
		t.screen(first)
		t.inconclusive("the request got %s without waiting for the vendor stub", first)
		return
	}
	closed := 0
	for end != nil && !t.decided() {
		select {
		case <-t.stub.abandoned():
			closed, overdue = closed+1, nil
		case <-overdue:
			t.fail("the call to the vendor was still open after the operation's timeout of %s; give the call what is left of that time", limit)
		case <-end:
			end = nil
		case <-t.ctx.Done():
			return
		}
	}
	calls := len(t.stub.take())
	select {
	case <-done:
		if first.err != nil {
			t.inconclusive("the request got %s", first)
		} else if calls > closed {
			t.inconclusive("the request was answered, but a further call to the vendor was open after the operation's timeout of %s", limit)
		}
	default:
		t.fail("the request had no answer after the operation's timeout of %s and %d calls to the vendor; give each attempt what is left of that time", limit, calls)
	}
	t.pass("the service gave up a stalled call and answered within the operation's timeout of %s", limit)
}
