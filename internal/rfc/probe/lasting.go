package probe

import (
	"net/http"
	"slices"
	"time"
)

// A completedCall has had its effect and its response.
type completedCall struct {
	call
	first *exchange
	at    time.Time
}

func (t *trial) complete() completedCall {
	c := t.prepare()
	return completedCall{c, t.execute(c.request()), time.Now()}
}

// stillReplays requires the first response, and no further effect, for a completed call.
func (t *trial) stillReplays(c completedCall, what string) {
	t.added(c.call, 1)
	c.before = t.count(c.call) - 1 // later operations may have raised the counter
	again := t.repeat(c.request())
	t.once(c.call, what, c.first, again)
	if !again.ok() {
		t.fail("%s got %s instead of the first response", what, again)
	} else if how := difference(c.first, again); how != "" {
		t.fail("%s did not get the first response: %s", what, how)
	} else if again.marker() == "" && t.target.marks {
		t.deviates("the replay for %s lacks the header Idempotent-Replayed: true", what)
	} else if again.marker() == "" {
		t.observable()
	}
}

// earlierKey (P-21) comes back to the first key of P-00, and its rerun to the second, which is as old.
func earlierKey(t *trial) {
	o := t.target
	c := o.earliest[0]
	o.earliest, t.exchanges = o.earliest[1:], append(t.exchanges, c.first)
	t.added(t.complete().call, 1)
	age := min(t.Waits.Earlier, o.TTL/2)
	t.sleep(time.Until(c.at.Add(age)))
	t.stillReplays(c, "a request that was repeated after other keys and a pause")
	t.pass("a key that was at least %s old, and not the latest, got its replay; --key-age tests a longer retention", age)
}

// manyKeys (P-21b) finds a store that keeps only its latest records.
func manyKeys(t *trial) {
	c := t.complete()
	t.added(c.call, 1)
	n := t.useOtherKeys()
	t.stillReplays(c, t.sprintf("a request that was repeated after %d other keys", n))
	if n == 0 {
		t.inconclusive("no operation with another key was allowed by the budget and succeeded")
	}
	t.pass("a request got its replay after %d other keys", n)
}

// useOtherKeys runs operations, a few at a time, until it meets a rate limit or half of them fail, and returns how many succeeded.
// Of a budget that the user set, it leaves a share for a rerun and for each other operation.
func (t *trial) useOtherKeys() (n int) {
	const atOnce = 8
	o, limit := t.target, t.report.Budget
	if t.MaxEffects > 0 {
		limit = t.report.Spent + (limit-t.report.Spent)/(2*len(t.targets))
	}
	others := &trial{runner: t.runner, ctx: t.ctx, target: o} // its verdict only ends the series
	end := time.Now().Add(min(t.Waits.OtherKeys, o.TTL/4))
	for !t.decided() && !others.decided() && time.Now().Before(end) {
		var batch []*exchange
		for len(batch) < min(atOnce, t.OtherKeys-n) && t.report.Spent+len(o.Setup)+1 <= limit {
			e, _ := others.start(others.setUp(o, t.Identity, others.newKey(time.Now())).request())
			batch = append(batch, e)
		}
		others.pending.Wait()
		sent, limited := len(batch), slices.ContainsFunc(batch, func(e *exchange) bool { return e.status == http.StatusTooManyRequests })
		accepted := len(slices.DeleteFunc(batch, func(e *exchange) bool { return !e.ok() }))
		if n += accepted; limited || 2*accepted <= sent {
			break
		}
	}
	return n
}

// A repeatedCall was sent more than once, and had one effect at the time.
type repeatedCall struct {
	call
	test    string
	answers []*exchange
	at      time.Time
}

// lateEffects (P-28) counts again, to find a duplicate whose effect was queued. A rerun has only its own call.
func lateEffects(t *trial) {
	o := t.target
	calls := o.repeated
	if o.repeated = nil; len(calls) == 0 {
		c := t.complete()
		calls = []repeatedCall{{c.call, "P-28", []*exchange{c.first, t.repeat(c.request())}, time.Now()}}
	}
	t.sleep(time.Until(calls[0].at.Add(t.Waits.Grace)))
	t.result.Counted = o.counting
	for _, c := range calls {
		n := t.count(c.call) - c.before
		if n <= 1 {
			continue
		}
		if o.separate && t.count(o.control)-o.control.before > 1 {
			t.inconclusive("the count of an operation rises later even without a repeat; count only its first effect")
		}
		t.exchanges, t.proof = c.answers, o.separate && !t.decided()
		t.fail("a request that %s repeated had one effect at first, and %d later", c.test, n)
		return
	}
	t.pass("no repeated request had a later effect; the oldest was repeated at least %s ago", t.Waits.Grace)
}
