package probe

import (
	"strings"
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
	} else if again.marker() == "" {
		t.observable()
	}
}

// earlierKey (P-21) comes back to the key of P-00. Its rerun has to make a new one.
func earlierKey(t *trial) {
	o := t.target
	c := o.earliest
	if o.earliest.first = nil; c.first == nil {
		c = t.complete()
	} else {
		t.exchanges = append(t.exchanges, c.first)
	}
	t.added(t.complete().call, 1)
	age := min(t.Waits.Earlier, o.TTL/2)
	t.sleep(time.Until(c.at.Add(age)))
	t.stillReplays(c, "a request that was repeated after other keys and a pause")
	t.pass("a key that was at least %s old, and not the latest, got its replay", age)
}

// longKeys (P-22) finds a service that stores only the beginning of a key.
func longKeys(t *trial) {
	const longest = 64
	stem := uuid7(time.Now())
	stem += strings.Repeat("0", longest-len(stem)-1)
	c := t.prepareAs(t.target, t.Identity, t.record(stem+"1"))
	first := t.send(c.request())
	if first.refused() {
		t.decide(Skipped, "the service takes only keys of its own format: one of %d characters got %s", longest, first)
	} else if !first.ok() {
		t.inconclusive("a key of %d characters got %s", longest, first)
	}
	t.added(c, 1)
	t.isNew(first, t.prepareAs(t.target, t.Identity, t.record(stem+"2")), "a key that differs from a used one in its last character")
	t.pass("two keys of %d characters that differ in the last one were two keys", longest)
}
