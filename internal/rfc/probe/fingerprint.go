package probe

import (
	"bytes"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

// P-03 changes one digit or letter of each value in a JSON body, a form and the query. Of any other
// body it changes only the end. It also lowers a JSON string that has both cases, unless the string
// has @ or a colon. It swaps two elements of each array: a replay is then undecided for an array of
// strings, and fails for any other array. A 500 in place of a refusal fails if a new key succeeds.
// A changed request under a running key may get 422 or 409, because the standard gives the two no
// order.
//
// P-03b tries 2^53+1 and 2^53 in up to three integers. The test is skipped if the response shows
// that the service rounds the value. If the second integer gets the replay, the test is skipped
// with a warning: the replay is right for a handler that reads both integers as one number, as
// JavaScript does.

// reused sends a changed request under the key of first, which must be refused. control returns a request
// like it with a new key. If that is refused too, the change itself is invalid, and reused returns false.
func (t *trial) reused(first *exchange, changed call, what string, control func() message) (valid bool) {
	changed.before = t.count(changed)
	e := t.sendChanged(changed.request())
	if e.status == http.StatusConflict { // not stored yet
		t.sleep(t.Waits.Stall)
		e = t.sendChanged(changed.request())
	}
	t.result.Counted = t.target.counting
	switch {
	case t.replayOf(first, e, changed):
		t.fail("false replay: %s got the first request's response, so the client believes in an effect that never happened", what)
	case e.ok() || t.added(changed, 0) > 0:
		t.fail("%s was accepted (%s), so one key stands for two requests", what, e)
	case e.has(refusal.ReusedCode):
	case !t.sendChanged(control()).ok():
		return false
	default:
		if t.screen(e); !e.refused() {
			t.fail("%s got %s instead of a refusal, although such a request succeeds with a new key", what, e)
		}
	}
	t.expect(e, what, refusal.Reused())
	return true
}

// sendChanged is send for a request whose changed value may be invalid, or a credential.
func (t *trial) sendChanged(m message) *exchange {
	e := t.patiently(func() *exchange { return t.attempt(m) })
	if !e.refused() || e.throttled() {
		t.screen(e)
	}
	return e
}

// otherValues (P-03).
func otherValues(t *trial) { t.changeValues(func(call) {}) }

// changeValues completes a request, calls between, and sends the key with each value changed in turn.
func (t *trial) changeValues(between func(call)) {
	o, c := t.target, t.prepare()
	first := t.execute(c.request())
	t.added(c, 1)
	if between(c); t.decided() {
		return
	}
	changes := o.changes(c.unsigned)
	var invalid, sets []string
	before := t.count(c)
	t.hurried = o.separate
	for i, one := range changes {
		changed, shown, deviation := c, len(t.exchanges), t.spelling
		changed.unsigned = one.apply(c.unsigned)
		what := "the same key with a request changed at " + one.name
		if one.swaps {
			what += " (if the array is a set, declare that name volatile)"
		}
		if one.swaps && one.text[0] == '"' { // an array of strings is often a set
			changed.before = t.count(changed)
			if t.replayOf(first, t.sendChanged(changed.request()), changed) {
				sets = append(sets, one.name)
				continue
			}
		}
		valid := t.reused(first, changed, what, func() message {
			control := t.prepare()
			if !t.decided() {
				others := o.changes(control.unsigned)
				control.unsigned = others[min(i, len(others)-1)].apply(control.unsigned)
			}
			return control.request()
		})
		if t.decided() {
			return
		} else if !valid {
			invalid = append(invalid, one.name)
		} else if len(invalid)+len(sets) == i {
			o.refused = i
		}
		if t.spelling == deviation { // a finding shows only the exchanges that matter
			t.exchanges = t.exchanges[:shown]
		}
	}
	if t.hurried = false; o.separate && t.added(c, 0)+c.before > before {
		t.fail("the same key with a changed request was refused, but had an effect later")
	}
	if len(invalid) == len(changes) || slices.Contains(invalid, o.Mutate) {
		t.inconclusive("a change at %s is refused with a new key too; give the request a value that stays valid when changed", strings.Join(invalid, ", "))
	}
	if again := t.send(c.request()); !t.decided() && (!again.ok() || again.marker() == "" && !o.same(first, again)) {
		t.fail("after the refused change, the original request got %s instead of its replay", again)
	}
	if len(sets) > 0 && t.spelling == "" {
		t.inconclusive("the same key with strings in another order got the replay; if the array is a set, declare %s volatile", strings.Join(sets, ", "))
	}
	if len(invalid) > 0 {
		t.pass("the same key got 422 for %d of %d changed values, and the original is still replayed; invalid when changed: %s",
			len(changes)-len(invalid), len(changes), strings.Join(invalid, ", "))
	}
	t.pass("the same key got 422 for each of %d changed values, and the original is still replayed", len(changes))
}

// largeTries is the most integers that P-03b replaces.
const largeTries = 3

// largeInteger (P-03b) warns of a fingerprint of floating-point numbers, in which the two integers are equal.
// It leaves out what looks like a number of repetitions, which could keep the service busy.
func largeInteger(t *trial) {
	const odd, even = "9007199254740993", "9007199254740992"
	o := t.target
	with := func(n int, value string) (c call, one change, found bool) {
		if c = t.prepare(); t.decided() {
			return c, one, false
		}
		integers := slices.DeleteFunc(o.changes(c.unsigned), func(one change) bool {
			return strings.Trim(one.text, "0123456789") != "" || !strings.HasPrefix(one.name, "/") ||
				containsAny(path.Base(one.name), "quantit", "qty", "count", "num", "size", "limit", "times")
		})
		if n >= len(integers) {
			return c, one, false
		}
		one = integers[n]
		one.text = value
		c.unsigned = one.apply(c.unsigned)
		one.end = one.start + len(value)
		return c, one, true
	}
	for n := range largeTries {
		t.exchanges = nil
		c, one, found := with(n, odd)
		if !found {
			break
		}
		first := t.patiently(func() *exchange { return t.attempt(c.request()) })
		if first.status == http.StatusTooManyRequests {
			t.screen(first)
		}
		rounded := bytes.Contains(first.body, []byte(even)) // to such a service the two requests are the same
		if !first.ok() || rounded || o.Counter.set() && t.added(c, 1) < 1 {
			continue
		}
		one.text = even
		c.unsigned = one.apply(c.unsigned)
		c.before = t.count(c)
		if t.replayOf(first, t.sendChanged(c.request()), c) {
			t.decide(Skipped, "warning: %s in place of %s at %s got the replay, which is right only if the handler reads both as one number, as JavaScript does", even, odd, one.name)
			return
		}
		if t.reused(first, c, "the same key with "+even+" in place of "+odd+" at "+one.name, func() message {
			control, _, _ := with(n, even)
			return control.request()
		}) {
			t.pass("the same key got 422 for %s in place of %s at %s", even, odd, one.name)
		}
		break
	}
	t.decide(Skipped, "the operation took no integer above 2^53")
}

// otherPath (P-07b).
func otherPath(t *trial) { t.changePath(func(call) {}) }

// changePath completes a request, calls between, and sends the key and the body to another resource.
func (t *trial) changePath(between func(call)) {
	x, y := t.prepare(), t.prepare()
	if !t.decided() && x.unsigned.url.Path == y.unsigned.url.Path {
		t.inconclusive("two operations have the same path; let the setup create a new resource for each")
	}
	first := t.execute(x.request())
	between(x)
	changed := y
	changed.key, changed.unsigned.body = x.key, x.unsigned.body
	if !t.reused(first, changed, "the same key and body on another resource", y.request) {
		t.inconclusive("a request for the other resource is refused with a new key too")
	}
	t.pass("the same key on another resource got 422")
}
