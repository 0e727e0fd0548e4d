package probe

import (
	"slices"
	"time"
)

// replayOf reports whether e is a replay of first, the response to another request. c's counter must have been read before e was sent.
func (t *trial) replayOf(first, e *exchange, c call) bool {
	switch {
	case t.decided() || !e.ok():
		return false
	case e.marker() != "" && first.marker() == "":
		return true
	case c.target.Counter.set():
		return sameBody(first, e) && t.added(c, 1) == 0
	}
	return sameBody(first, e) && t.target.distinct
}

// independent requires that a used key is a new key for another endpoint or tenant.
func (t *trial) independent(other *target, identity Identity, who string) {
	c := t.prepare()
	first := t.execute(c.request())
	t.added(c, 1)
	t.isNew(first, t.prepareAs(other, identity, c.key), who+" with a used key")
}

// isNew requires that the call is executed, although its key resembles that of first.
func (t *trial) isNew(first *exchange, c call, who string) {
	e := t.send(c.request())
	t.result.Counted = c.target.counting
	switch {
	case t.replayOf(first, e, c):
		t.fail("leak: %s got the stored response", who)
	case !e.ok():
		if control := t.send(t.prepareAs(c.target, c.identity, t.newKey(time.Now())).request()); !control.ok() {
			t.inconclusive("%s got %s, and so does a new key", who, control)
		}
		t.fail("the scope of a key is too wide: %s got %s", who, e)
	case e.marker() == "" && sameBody(first, e):
		t.observable()
	}
}

// endpointScope (P-07).
func endpointScope(t *trial) {
	others := t.others(t.target)
	i := slices.IndexFunc(others, func(o *target) bool { return o.works })
	if i < 0 {
		t.inconclusive("no other operation passed P-00")
		return
	}
	t.independent(others[i], t.Identity, "the operation "+others[i].Name)
	t.pass("the key was a new key for %s", others[i].Name)
}

// tenantScope (P-08). The copied request may be refused, because it can name the first tenant's resources.
func tenantScope(t *trial) {
	c := t.prepare()
	first := t.execute(c.request())
	c.identity = t.OtherIdentity
	c.before = t.count(c)
	copied := t.sendRefusable(c.request())
	if t.result.Counted = t.target.counting; t.replayOf(first, copied, c) {
		t.fail("leak: another tenant sent the same key and request, and got the first tenant's response")
	}
	t.independent(t.target, t.OtherIdentity, "another tenant")
	t.pass("the key was a new key for another tenant")
}
