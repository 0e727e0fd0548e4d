package probe

import (
	"net/http"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

const maxSkew = time.Minute

// baseline (P-00) shows that the operation works and that its effects can be counted. It never fails: the input may be at fault.
func baseline(t *trial) {
	o := t.target
	var answers [2]*exchange
	var lag time.Duration
	for i := range answers {
		c := t.prepare()
		e := t.send(c.request())
		if date, err := http.ParseTime(e.header.Get("Date")); err == nil {
			o.skew = time.Until(date).Round(time.Second)
		}
		switch {
		case !e.ok() && o.skew.Abs() > maxSkew:
			t.inconclusive("a new key got %s, and the service's clock differs by %s", e, o.skew)
		case !e.ok() && i > 0:
			t.inconclusive("a second operation with a new key got %s; if a value must be unique, put {{ref}} in it", e)
		case !e.ok():
			t.inconclusive("a request with a new key got %s; check the URL and the body", e)
		case o.ID != "" && e.id(o.ID) == "":
			t.inconclusive("the response has no id at %s", o.ID)
		}
		answered := time.Now()
		o.accepts = e.status == http.StatusAccepted
		o.earliest = append(o.earliest, completedCall{c, e, answered})
		late := t.count(c) == c.before
		if n := t.added(c, 1); o.Counter.set() && n != 1 {
			t.inconclusive("one operation changed the count of effects by %d, not 1; check the counter", n)
		} else if o.Counter.set() && (late || o.accepts) {
			lag = max(lag, time.Since(answered))
		}
		answers[i], o.vendorEffects = e, max(o.vendorEffects, vendorEffects(t.stub.take()))
	}
	if t.decided() {
		return
	}
	o.control, o.took = o.earliest[1].call, min(answers[0].took, answers[1].took)
	oldest := o.earliest[0]
	o.separate = strings.Contains(o.Counter.Get+o.Counter.Query, "{{") && t.count(oldest.call)-oldest.before == 1
	o.distinct = !o.same(answers[0], answers[1])
	switch {
	case o.Counter.Get != "":
		o.counting = ByGet
	case o.Counter.Query != "":
		o.counting = BySQL
	case answers[0].id(o.ID) == "":
		o.counting = ByResponses
	case o.distinct:
		o.counting = ByIDs
	default:
		t.inconclusive("two operations with their own keys got the same id; put {{ref}} in the body, or count effects by GET or SQL")
		return
	}
	o.works, o.lag, t.result.Counted = !t.decided(), lag, o.counting
	t.pass("two operations with their own keys succeeded")
}

// refuses sends a request that must be refused before it has an effect.
func (t *trial) refuses(c call, m message, what string) *exchange {
	e := t.send(m)
	if c.target.Counter.set() {
		t.result.Counted = c.target.counting
	}
	if n := t.added(c, 0); e.ok() || n > 0 {
		t.fail("%s was executed (%s)", what, e)
	} else if !e.refused() {
		t.execute(t.prepare().request())
		t.fail("%s got %s instead of a refusal, although a request with a new key succeeds", what, e)
	}
	return e
}

// missingKey (P-10).
func missingKey(t *trial) {
	c := t.prepare()
	t.expect(t.refuses(c, c.signed(), "a request without a key"), "a request without a key", refusal.Malformed())
	c = t.prepare()
	c.key = ""
	t.expect(t.refuses(c, c.request(), "a request with an empty key"), "a request with an empty key", refusal.Malformed())
	t.pass("a missing key and an empty key got 400")
}

// expiredKey (P-13). The key inside the TTL shows that age is the reason for the refusal.
func expiredKey(t *trial) {
	o := t.target
	if o.skew.Abs() > maxSkew {
		t.inconclusive("clock skew: the service's clock differs by %s, so the age of a key is uncertain", o.skew)
	}
	margin := max(time.Hour, o.TTL/20)
	c := t.prepareAs(o, t.Identity, t.newKey(time.Now().Add(-o.TTL-margin)))
	what := "a UUIDv7 key older than the TTL of " + o.TTL.String()
	t.expect(t.refuses(c, c.request(), what), what, refusal.Expired(o.ExpiredStatus))

	age := max(o.TTL-margin, o.TTL/2)
	switch e := t.send(t.prepareAs(o, t.Identity, t.newKey(time.Now().Add(-age))).request()); {
	case e.has(refusal.ExpiredCode) && o.TTL > 2*maxSkew:
		t.fail("a key aged %s was refused as expired, although the TTL is %s", age, o.TTL)
	case !e.ok():
		t.inconclusive("a key inside the TTL got %s", e)
	}
	t.pass("a key older than the TTL was refused, and a younger one was executed")
}
