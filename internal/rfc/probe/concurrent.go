package probe

import (
	"slices"
	"time"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

// copies judges the answers to concurrent copies of one request: one effect, and a replay or 409 for the other copy.
func (t *trial) copies(c call, what string, spelling bool, answers ...*exchange) {
	t.atMostOnce(c, what, answers...)
	t.screen(answers...)
	i := slices.IndexFunc(answers, (*exchange).ok)
	if i < 0 {
		t.inconclusive("no copy succeeded: %s and %s", answers[0], answers[1])
		return
	}
	t.once(c, what, answers...)
	for _, e := range answers {
		switch {
		case t.decided():
		case e.ok() && e.marker() == "" && answers[i].marker() == "" && !t.target.same(answers[i], e):
			t.fail("%s had one effect, but different successful responses", what)
		case !e.ok() && spelling:
			t.expect(e, "a duplicate in flight", refusal.InProgress())
		}
	}
}

// inFlight (P-05).
func inFlight(t *trial) {
	c := t.prepare()
	m := c.request()
	var stalled <-chan struct{}
	var entered <-chan time.Time
	if t.target.vendorEffects > 0 {
		stalled = t.stub.set(stall)
	} else {
		lines, err := c.scope.headers(t.target.StallHeader)
		if err != nil {
			t.inconclusive("%s", err)
		}
		m, entered = m.with(lines...), time.After(t.Waits.Stall)
	}
	first, firstDone := t.start(m)
	select {
	case <-stalled:
	case <-entered:
	case <-firstDone:
		t.screen(first)
		t.inconclusive("the original was answered (%s) before a duplicate could be sent; make the stall longer", first)
		return
	}
	first.concurrent = true
	second, secondDone := t.start(c.request())
	late := false
	select {
	case <-secondDone:
	case <-stalled: // the duplicate has reached the vendor too
	case <-time.After(t.Waits.InFlight):
		late = true
	}
	t.stub.set(accept)
	<-firstDone
	<-secondDone
	const what = "a request and its duplicate in flight"
	t.copies(c, what, true, first, second)
	if late {
		t.deviates("a duplicate in flight waited for over %s instead of getting 409", t.Waits.InFlight)
	}
	again := t.repeat(c.request())
	if t.once(c, what, first, second, again); !again.ok() {
		t.fail("after the original had finished, a retry got %s instead of the replay", again)
	}
	if second.ok() && second.marker() == "" {
		t.observable()
	}
	t.pass("a duplicate in flight got %s and a later one the replay, with one effect", second)
}

// race (P-06). It judges the spelling of the 409 only if P-05, which provokes one every time, could not.
func race(t *trial) {
	judged := t.target.outcomes["P-05"].Outcome
	var shown []*exchange // the round that deviated first
	conflicts := 0
	for t.result.Rounds < t.Rounds && !t.decided() {
		t.result.Rounds++
		t.exchanges = nil
		c := t.prepare()
		a, b := &exchange{request: c.request(), concurrent: true}, &exchange{request: c.request()}
		if t.admit(a, b) {
			t.client.do(t.ctx, t.Waits.Sync, a, b)
		}
		t.copies(c, "two copies at the same instant", judged != Pass && judged != Fail || a.status >= 500 || b.status >= 500, a, b)
		if !a.ok() || !b.ok() {
			conflicts++
		} else if a.marker() == "" && b.marker() == "" {
			t.observable()
		}
		if shown == nil && t.spelling != "" {
			shown = t.exchanges
		}
	}
	if shown != nil && !t.decided() {
		t.exchanges = shown
	}
	if conflicts == 0 {
		t.pass("no double effect in %d rounds of two copies; every duplicate got the replay, so the 409 was not observed", t.Rounds)
	}
	t.pass("no double effect in %d rounds of two copies", t.Rounds)
}
