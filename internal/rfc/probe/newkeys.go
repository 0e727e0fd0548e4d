package probe

import (
	"crypto/rand"
	"maps"
	"net/http"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/refusal"
)

// In P-22b the service may execute the second request, or refuse it for a business reason. A replay
// fails, and so does a POST that gets the first 201 again without an effect. Another success
// without an effect passes, as when an order is cancelled twice. It is undecided for a POST that
// gets the first status and has no placeholder in its path.

// The lengths of a key that the standard allows, and that of a UUID.
const shortestKey, longestKey, uuidLength = 16, 64, 36

// keyLengths (P-22) finds a service that limits the length of a key, stores only its beginning, or ignores its case.
// The case of a UUID has no meaning, so only an opaque key tests it.
func keyLengths(t *trial) {
	stem := uuid7(time.Now())
	stem += strings.Repeat("0", longestKey-len(stem)-1)
	first := t.takes(stem+"1", !t.target.OpaqueKeys)
	t.isNew(first, t.prepareAs(t.target, t.Identity, t.record(stem+"2")), "a key that differs from a used one in its last character")
	if !t.target.UUIDKeys {
		stem = opaqueKey(shortestKey - 2)
		t.isNew(t.takes("aB"+stem, false), t.prepareAs(t.target, t.Identity, t.record("Ab"+stem)), "a key that differs from a used one only in case")
	}
	t.pass("two keys of %d characters that differ in the last one were two keys", longestKey)
}

func opaqueKey(length int) string { return (rand.Text() + rand.Text())[:length] }

// takes requires that a request with the key is executed. If the service may want UUIDs, an opaque key of their length
// tells a limit on the length, which the standard does not allow, from a format, which a contract may declare.
func (t *trial) takes(key string, mayWantUUID bool) *exchange {
	o := t.target
	c := t.prepareAs(o, t.Identity, t.record(key))
	e := t.send(c.request())
	switch {
	case e.ok():
		t.added(c, 1)
	case e.refused() && o.UUIDKeys:
		t.decide(Skipped, "the contract declares UUIDv7 keys, and one of %d characters got %s", len(key), e)
	case e.refused() && mayWantUUID && !t.send(t.prepareAs(o, t.Identity, t.record(opaqueKey(uuidLength))).request()).ok():
		t.inconclusive("a key of %d characters got %s; if the service takes only UUIDv7 keys, declare idempotency.key.format: uuidv7", len(key), e)
	default:
		t.execute(t.prepare().request())
		t.fail("a key of %d characters got %s, but a key may have %d to %d (KEY-002)", len(key), e, shortestKey, longestKey)
	}
	return e
}

// otherKey (P-22b) finds a service that knows a duplicate by its content, and so loses the second of two equal orders.
func otherKey(t *trial) {
	o, c := t.target, t.prepare()
	if strings.Contains(c.unsigned.body, c.key) || strings.Contains(o.URL, "{{key}}") {
		t.decide(Skipped, "the request holds its key, so no other key has the same request")
	}
	first := t.execute(c.request())
	t.added(c, 1)
	c.key, c.scope.values = t.newKey(time.Now()), maps.Clone(c.scope.values)
	c.scope.values["key"] = c.key
	c.before = t.count(c)
	e := t.sendRefusable(c.request())
	t.result.Counted = o.counting
	const what = "the same request with a new key"
	posts := o.Method == "" || strings.EqualFold(o.Method, http.MethodPost)
	switch {
	case t.decided():
	case e.marker() != "" && first.marker() == "":
		t.fail("false replay: %s got the first key's response, so the second operation is lost", what)
	case e.has(refusal.ReusedCode):
		t.fail("%s got %s, although the key is unused", what, e)
	case e.refused():
		t.pass("%s got the refusal %s, not a replay", what, e)
	case !e.ok():
		t.inconclusive("%s got %s, which is neither a success nor a refusal", what, e)
	case t.added(c, 1) > 0 || !o.Counter.set() && !o.same(first, e):
		t.pass("%s was executed", what)
	case !o.Counter.set() && !o.distinct:
		t.observable()
	case posts && e.status == http.StatusCreated && o.same(first, e):
		t.fail("%s got the first key's %s and created nothing; refuse it, or declare idempotency.mode: natural_key", what, e)
	case posts && e.status == first.status && !o.namesResource():
		t.inconclusive("%s got %s without an effect, so an operation may be lost; refuse it, or declare idempotency.mode: natural_key", what, e)
	}
	t.pass("%s got %s, and left the resource as the first one had set it", what, e)
}
