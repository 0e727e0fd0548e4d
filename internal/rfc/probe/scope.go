package probe

import (
	"net/http"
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

// reused sends a changed request under the key of first, which must be refused.
// control returns a request like it with a new key, to show that the change itself is valid.
func (t *trial) reused(first *exchange, changed call, what string, control func() message) {
	changed.before = t.count(changed)
	e := t.repeat(changed.request())
	t.result.Counted = t.target.counting
	switch {
	case t.replayOf(first, e, changed):
		t.fail("false replay: %s got the first request's response, so the client believes in an effect that never happened", what)
	case e.ok() || t.added(changed, 0) > 0:
		t.fail("%s was accepted (%s), so one key stands for two requests", what, e)
	case e.code() != codeReused:
		if valid := t.send(control()); !valid.ok() {
			t.inconclusive("%s got %s, but the changed request also gets %s with a new key; name another value to change", what, e, valid)
		} else if !e.refused() {
			t.inconclusive("%s got %s, which does not show whether it was refused", what, e)
		}
	}
	t.expect(e, what, http.StatusUnprocessableEntity, codeReused)
}

// otherBody (P-03).
func otherBody(t *trial) {
	change := func(c call) (_ call, where string) {
		if c.unsigned.body, where = mutate(c.unsigned.body, t.target.Mutate, c.scope.values["ref"]); c.unsigned.body == "" {
			t.inconclusive("the body has no value to change")
		}
		return c, where
	}
	c := t.prepare()
	changed, where := change(c)
	first := t.execute(c.request())
	t.reused(first, changed, "the same key with a body changed at "+where, func() message {
		control, _ := change(t.prepare())
		return control.request()
	})
	if again := t.send(c.request()); !t.decided() && (!again.ok() || again.marker() == "" && !t.target.same(first, again)) {
		t.fail("after the refused change, the original request got %s instead of its replay", again)
	}
	t.pass("the same key with a body changed at %s got 422, and the original is still replayed", where)
}

// otherPath (P-07b).
func otherPath(t *trial) {
	x, y := t.prepare(), t.prepare()
	if !t.decided() && x.unsigned.url.Path == y.unsigned.url.Path {
		t.inconclusive("two operations have the same path; let the setup create a new resource for each")
	}
	first := t.execute(x.request())
	changed := y
	changed.key, changed.unsigned.body = x.key, x.unsigned.body
	t.reused(first, changed, "the same key and body on another resource", y.request)
	t.pass("the same key on another resource got 422")
}

// independent requires that a used key is a new key for another endpoint or tenant.
func (t *trial) independent(other *target, identity Identity, who string) {
	c := t.prepare()
	first := t.execute(c.request())
	foreign := t.prepareAs(other, identity, c.key)
	e := t.send(foreign.request())
	t.result.Counted = other.counting
	switch {
	case t.replayOf(first, e, foreign):
		t.fail("leak: %s sent a used key and got the stored response", who)
	case !e.ok():
		if control := t.send(t.prepareAs(other, identity, t.newKey(time.Now())).request()); !control.ok() {
			t.inconclusive("%s gets %s even with a new key", who, control)
		}
		t.fail("the scope of a key is too wide: %s got %s for a key that it had never used", who, e)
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
