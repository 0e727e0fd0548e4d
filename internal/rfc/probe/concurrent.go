package probe

import (
	"net/http"
	"slices"
	"sync"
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
		const what = "two copies at the same instant"
		var c call
		var third []*exchange // the retry after a 409, unless it was refused or marked as a replay
		a, b := t.race(func() (a, b *exchange) {
			c, third = t.prepare(), nil
			retry := sync.OnceFunc(func() {
				if e := t.attempt(c.request()); e.ok() && e.marker() == "" {
					third = append(third, e)
				}
			})
			return &exchange{request: c.request(), onConflict: retry}, &exchange{request: c.request(), onConflict: retry}
		}, func(a, b *exchange) { t.atMostOnce(c, what, a, b) })
		t.copies(c, what, judged != Pass && judged != Fail || a.status >= 500 || b.status >= 500, append([]*exchange{a, b}, third...)...)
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

// briefly runs the rounds of a further race, and returns their number. A slow handler gets fewer, because its requests surely overlap.
func (t *trial) briefly(round func()) (n int) {
	for end := time.Now().Add(t.Waits.InFlight); n == 0 || n < t.Rounds && !t.decided() && time.Now().Before(end); n++ {
		round()
	}
	return n
}

// raceChanged (P-06b) takes any refusal, because the standard gives 409 and 422 no order.
func raceChanged(t *trial) {
	o := t.target
	rounds := t.briefly(func() {
		a, b := t.race(func() (a, b *exchange) {
			m := t.setUp(o, t.Identity, t.newKey(time.Now())).request()
			if a, b = (&exchange{request: m}), (&exchange{}); !t.decided() {
				changes := o.changes(m)
				b.request = changes[min(o.refused, len(changes)-1)].apply(m)
			}
			return a, b
		}, nil)
		if t.screen(a); !b.refused() || b.throttled() { // the changed value may be a credential
			t.screen(b)
		}
		if a.ok() && b.ok() && !t.decided() {
			t.proof = true
			t.fail("two different requests with one key at the same instant both succeeded, so one key stands for two requests")
		} else if !a.ok() && !a.refused() {
			t.inconclusive("a valid request with a new key got %s", a)
		}
	})
	t.pass("of two different requests with one key, at most one succeeded in each of %d rounds", rounds)
}

// controlRounds is how often two tenants must both succeed with their own keys, before a conflict is blamed on a shared key.
const controlRounds = 3

// raceTenants (P-08b).
func raceTenants(t *trial) {
	var x, y call
	race := func(shared bool) (a, b *exchange) {
		a, b = t.race(func() (a, b *exchange) {
			x = t.prepare()
			key := x.key
			if !shared {
				key = t.newKey(time.Now())
			}
			y = t.prepareAs(t.target, t.OtherIdentity, key)
			return &exchange{request: x.request()}, &exchange{request: y.request()}
		}, nil)
		t.screen(a, b)
		return a, b
	}
	rounds := t.briefly(func() {
		a, b := race(true)
		if t.replayOf(a, b, y) || t.replayOf(b, a, x) {
			t.fail("leak: two tenants sent one key at the same instant, and one got the other's response")
		}
		if a.ok() {
			a = b
		}
		if a.ok() || t.decided() {
			return
		} else if a.status != http.StatusConflict && !a.has(refusal.ReusedCode) {
			t.inconclusive("a valid request with a new key got %s", a)
		}
		shown := t.exchanges
		for range controlRounds {
			if c, d := race(false); !c.ok() || !d.ok() {
				t.inconclusive("two tenants with their own keys got %s and %s at the same instant", c, d)
			}
		}
		t.exchanges = shown
		t.fail("the scope of a running key is too wide: two tenants sent one key at the same instant, and one got %s", a)
	})
	t.pass("two tenants with one key both succeeded in each of %d rounds", rounds)
}
