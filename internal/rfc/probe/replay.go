package probe

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

// replay (P-01).
func replay(t *trial) {
	c := t.prepare()
	first := t.execute(c.request())
	for _, pause := range []time.Duration{0, t.Waits.Replay} {
		t.sleep(pause)
		again := t.repeat(c.request())
		t.once(c, "a repeated request", first, again)
		if !again.ok() {
			t.fail("a repeated request got %s instead of the first response", again)
		}
		if t.decided() {
			t.target.noReplay = t.target.noReplay || t.result.Outcome == Fail
			return
		}
		t.target.marks = again.marker() != ""
		if how := difference(first, again); how != "" {
			t.fail("a repeated request had one effect, but the replay is not the first response: %s", how)
			return
		}
	}
	t.target.noReplay = false
	if !t.target.marks {
		t.observable()
	}
	t.pass("two repeats got the first response byte for byte, with one effect")
}

// otherTrace (P-01b) varies the headers that a client or a proxy sets anew for each attempt, except those of the operation.
func otherTrace(t *trial) {
	c := t.prepare()
	traced := func(agent string) call {
		traced, id := c, strings.ReplaceAll(uuid4(), "-", "")
		for _, line := range []string{"User-Agent: " + agent, "X-Request-Id: " + uuid4(), "Traceparent: 00-" + id + "-" + id[16:] + "-00"} {
			name, _, _ := strings.Cut(line, " ")
			if !slices.ContainsFunc(c.signed().header, func(own string) bool { return strings.HasPrefix(own, name) }) {
				traced.unsigned = traced.unsigned.with(line)
			}
		}
		return traced
	}
	first := t.execute(traced("evctl-probe").request())
	t.stillReplays(completedCall{call: traced("evctl-probe/2"), first: first}, "a repeat with another request id, trace and user agent")
	t.pass("a repeat with another request id, trace and user agent got the replay")
}

// replayMarker (P-02). The standard only recommends the marker, so it may be absent, but must not mislead.
func replayMarker(t *trial) {
	c := t.prepare()
	first := t.execute(c.request())
	again := t.repeat(c.request())
	switch marker := again.marker(); {
	case t.decided():
	case !again.ok() || marker == "" && !t.target.same(first, again):
		t.inconclusive("the repeated request was not replayed (%s)", again)
	case first.marker() != "":
		t.deviates("the first response is marked as a replay by %s", first.marker())
	case marker == "":
		t.observable()
		t.decide(Skipped, "the replay lacks the recommended header Idempotent-Replayed: true")
	case marker != markerHeader || !strings.EqualFold(again.header.Get(marker), "true"):
		t.decide(Skipped, "the replay is marked by %s: %s, not the recommended Idempotent-Replayed: true", marker, again.header.Get(marker))
	}
	t.pass("only the replay has Idempotent-Replayed: true")
}

// storedRefusal (P-09). Equal bytes prove nothing here, because a deterministic refusal is the same when it is computed again.
func storedRefusal(t *trial) {
	o, c := t.target, t.prepare()
	if o.BusinessError != "" {
		c.unsigned.body = t.render(c.scope, Request{URL: o.URL, Header: o.Header, Body: o.BusinessError}).body
	}
	t.stub.set(decline)
	first := t.patiently(func() *exchange { return t.attempt(c.request()) })
	called := len(t.stub.take()) > 0
	if called && first.status >= http.StatusInternalServerError {
		t.inconclusive("the vendor stub declined with 402, but the service answered %s, not a 4xx; give a body that gets a business error", first)
	} else if first.status != http.StatusForbidden || first.code() == "" { // a 403 without a code may be a gateway's
		t.screen(first)
	}
	if !first.refused() {
		t.inconclusive("the request that should be declined got %s, not a 4xx", first)
	}
	again := t.sendRefusable(c.request())
	if again.status == http.StatusConflict && first.status != again.status { // not stored yet
		again = t.repeat(c.request())
	}
	if t.result.Counted = ByResponses; called {
		t.result.Counted = ByStub
	}
	validation := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType}
	switch how := difference(first, again); {
	case called && len(t.stub.take()) > 0:
		t.fail("the refusal %s was not stored: the repeat called the vendor again", first)
	case !called && again.marker() == "" && slices.Contains(validation, first.status):
		t.inconclusive("%s is a validation error, which need not be stored; give a body that gets a business error", first)
	case how != "":
		t.fail("the repeat of the refusal %s is not the first response: %s", first, how)
	case again.marker() != "":
	case called && !o.marks:
	case called:
		t.deviates("the replay of the refusal %s lacks the header Idempotent-Replayed: true", first)
	case o.marks:
		t.fail("the refusal %s was not stored: its repeat lacks the marker that other replays have", first)
	default:
		t.inconclusive("the refusal was the same twice, but no marker or vendor call shows that it was stored")
	}
	t.pass("the refusal %s was stored and replayed", first)
}

// lostResponse (P-16).
func lostResponse(t *trial) {
	c, start := t.prepare(), time.Now()
	lost := &exchange{request: c.request()}
	if t.admit(lost) {
		if t.client.abandon(t.ctx, lost); lost.err != errAbandoned {
			t.screen(lost)
		}
	}
	t.sleep(t.Waits.Stall) // a retry at once would be a race, which P-06 tests
	last := t.settle(c.request(), start)
	const what = "a request whose response was lost, with its retry,"
	t.atMostOnce(c, what, last)
	t.screen(last)
	t.completed(last, "after a lost response")
	t.once(c, what, last)
	if !t.target.Counter.set() && last.marker() == "" {
		t.inconclusive("the retry succeeded without a replay marker, and the lost response's id is unknown; count effects by GET or SQL")
	}
	t.pass("the retry after a lost response succeeded, with one effect")
}

// completed requires that the last retry succeeded.
func (t *trial) completed(last *exchange, after string) {
	switch {
	case last.ok():
	case last.status == http.StatusConflict && last.marker() == "":
		t.fail("%s, the key still got %s when the lease of %s was over", after, last, t.target.Lease)
	default:
		t.fail("%s, the retry got %s and the operation did not complete", after, last)
	}
}
