package probe

import "time"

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
	t.pass("a key that was at least %s old, and not the latest, got its replay", age)
}
