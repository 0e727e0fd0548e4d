package probe

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/rfc/refusal"
	"github.com/evctl/evctl/internal/sleep"
)

// A trial is one run of one test. The first verdict stands, and nothing is sent after it,
// so a test reads as a straight sequence of requests and checks.
type trial struct {
	*runner
	ctx       context.Context
	target    *target
	result    Result
	spelling  string // the first deviation that leaves the guarantee intact
	proof     bool   // the failure is a counted double effect or a snapshot, which need not repeat
	exchanges []*exchange
	waited    int            // the effects that were spent when the trial last waited for accepted work
	hurried   bool           // counts do not wait for accepted work, because a later one does
	repeated  []repeatedCall // for P-28
	pending   sync.WaitGroup
}

func (t *trial) decided() bool { return t.result.Outcome != "" }

func (t *trial) sprintf(format string, args ...any) string {
	for i, arg := range args {
		switch arg.(type) {
		case string, error, *exchange:
			args[i] = t.secrets.body(fmt.Sprint(arg))
		}
	}
	return fmt.Sprintf(format, args...)
}

func (t *trial) decide(outcome Outcome, format string, args ...any) {
	if !t.decided() {
		t.result.Outcome, t.result.Reason = outcome, t.sprintf(format, args...)
	}
}

func (t *trial) fail(format string, args ...any)         { t.decide(Fail, format, args...) }
func (t *trial) inconclusive(format string, args ...any) { t.decide(Inconclusive, format, args...) }

// deviates notes a deviation. It fails the test unless a broken guarantee does.
func (t *trial) deviates(format string, args ...any) {
	t.spelling = cmp.Or(t.spelling, t.sprintf(format, args...))
}

func (t *trial) pass(format string, args ...any) {
	if t.spelling != "" && !t.decided() {
		t.result.Outcome, t.result.Spelling = Fail, true
		t.result.Reason = "the guarantee holds, but the answer differs from the standard: " + t.spelling
	}
	t.decide(Pass, format, args...)
}

// expect notes a refusal that is not the standard's.
func (t *trial) expect(e *exchange, what string, want refusal.Answer) {
	_, waits := e.retryAfter()
	switch {
	case !slices.Contains(want.Statuses, e.status):
		statuses := strings.ReplaceAll(strings.Trim(fmt.Sprint(want.Statuses), "[]"), " ", " or ")
		t.deviates("%s got %s, not %s", what, e, strings.TrimSpace(statuses+" "+want.Code))
	case want.Code != "" && !e.has(want.Code):
		t.deviates("%s got %s without the error code %s", what, e, want.Code)
	case want.RetryAfter && !waits:
		t.deviates("the %d for %s lacks Retry-After", e.status, what)
	}
}

func (t *trial) sleep(d time.Duration) {
	if !t.decided() {
		sleep.For(t.ctx, d)
	}
}

// admit charges the budget with one effect for each request and records the exchanges. It reports whether to send them.
func (t *trial) admit(exchanges ...*exchange) bool {
	if !t.charge(len(exchanges)) {
		return false
	}
	t.exchanges = append(t.exchanges, exchanges...)
	return true
}

func (t *trial) charge(effects int) bool {
	switch {
	case t.decided():
		return false
	case t.ctx.Err() != nil:
		t.inconclusive("the run was stopped")
		return false
	case t.report.Spent+effects > t.report.Budget:
		t.report.Incomplete = true
		t.inconclusive("the budget of %d effects is spent", t.report.Budget)
		return false
	}
	t.report.Spent += effects
	return true
}

// attempt sends a request once and does not judge the answer.
func (t *trial) attempt(m message) *exchange {
	e := &exchange{request: m}
	if t.admit(e) {
		t.client.do(t.ctx, 0, e)
	}
	return e
}

// start is attempt in the background. The exchange may be read once the channel is closed.
func (t *trial) start(m message) (*exchange, <-chan struct{}) {
	e, done := &exchange{request: m}, make(chan struct{})
	if !t.admit(e) {
		close(done)
		return e, done
	}
	t.pending.Go(func() {
		defer close(done)
		t.client.do(t.ctx, 0, e)
	})
	return e, done
}

// race sends the requests that pair returns at the same instant, and asks for new ones after throttling.
// check, if not nil, sees the answers to each pair.
func (t *trial) race(pair func() (a, b *exchange), check func(a, b *exchange)) (a, b *exchange) {
	t.patiently(func() *exchange {
		t.exchanges = nil
		a, b = pair()
		if a.concurrent = true; t.admit(a, b) {
			t.client.do(t.ctx, t.Waits.Sync, a, b)
		}
		if check != nil {
			check(a, b)
		}
		if a.throttled() {
			return a
		}
		return b
	})
	return a, b
}

// screen ends the trial if the environment could explain an answer.
func (t *trial) screen(exchanges ...*exchange) {
	for _, e := range exchanges {
		if e.status == http.StatusUnauthorized && t.Identity.Secret == "" && t.Identity.Env != "" {
			t.inconclusive("the target asks for credentials (%s), and %s is not set", e, t.Identity.Env)
		} else if reason := e.environmental(); reason != "" {
			t.inconclusive("%s", reason)
		}
	}
}

// patiently repeats a throttled request at most three times, and not if Retry-After asks for too long a wait.
func (t *trial) patiently(send func() *exchange) *exchange {
	for retries := 0; ; retries++ {
		e := send()
		wait, _ := e.retryAfter()
		if !e.throttled() || retries == 3 || wait > t.Waits.RetryAfter {
			return e
		}
		t.sleep(max(wait, t.Waits.Poll))
	}
}

func (t *trial) send(m message) *exchange {
	e := t.patiently(func() *exchange { return t.attempt(m) })
	t.screen(e)
	return e
}

// sendRefusable is send for a request that the service itself may answer with 403.
func (t *trial) sendRefusable(m message) *exchange {
	e := t.patiently(func() *exchange { return t.attempt(m) })
	if e.status != http.StatusForbidden || e.unreadable() != "" {
		t.screen(e)
	}
	return e
}

// execute sends a request whose success is the premise of the test.
func (t *trial) execute(m message) *exchange {
	e := t.send(m)
	if !e.ok() {
		t.inconclusive("a valid request with a new key got %s", e)
	}
	return e
}

// repeat sends a duplicate of a finished request. A service may store the response just after sending it, so a 409 gets one retry.
func (t *trial) repeat(m message) *exchange {
	e := t.send(m)
	if e.status == http.StatusConflict {
		t.sleep(t.Waits.Stall)
		e = t.send(m)
	}
	return e
}

// maxRetries is the most requests that settle sends.
const maxRetries = 9

// settle retries until the answer is final or the lease, which began by start, is over. It returns the last answer.
func (t *trial) settle(m message, start time.Time) (e *exchange) {
	leaseEnd := start.Add(t.target.Lease)
	times := []time.Time{time.Now()}
	for wait := t.Waits.Poll; len(times) < maxRetries-3 && time.Until(leaseEnd) > wait; wait *= 3 {
		times = append(times, time.Now().Add(wait))
	}
	if leaseEnd.Before(time.Now()) {
		leaseEnd = time.Now()
	}
	times = append(times, leaseEnd.Add(t.Waits.Poll), leaseEnd.Add(t.Waits.Grace/3), leaseEnd.Add(t.Waits.Grace))
	var throttle time.Duration
	for _, at := range times {
		t.sleep(max(time.Until(at), throttle))
		e, throttle = t.attempt(m), 0
		open := e.status == http.StatusConflict || e.throttled() || e.status == http.StatusBadGateway || e.err != nil && e.err != errTimeout
		if t.decided() || !open || e.marker() != "" {
			break
		}
		if e.status == http.StatusTooManyRequests {
			wait, _ := e.retryAfter()
			throttle = min(wait, t.Waits.RetryAfter)
		}
	}
	return e
}

// A call is a logical operation: its setup has run, and its templates are rendered.
type call struct {
	target   *target
	scope    scope
	identity Identity
	key      string
	unsigned message // without credential and key
	before   int     // the count of effects before the first request
}

func (c call) signed() message { return c.identity.sign(c.unsigned) }

func (c call) request() message { return c.signed().with(keyHeader + ": " + c.key) }

func (i Identity) sign(m message) message {
	if i.Secret == "" {
		return m
	}
	return m.with(cmp.Or(i.Header, "Authorization") + ": " + i.Prefix + i.Secret)
}

func (t *trial) newKey(at time.Time) string { return t.record(uuid7(at)) }

// record lists a key in the report, for clean-up.
func (t *trial) record(key string) string {
	if !t.decided() {
		t.report.Keys = append(t.report.Keys, key)
	}
	return key
}

// prepare starts a logical operation on the target under test, with a new key.
func (t *trial) prepare() call { return t.prepareAs(t.target, t.Identity, t.newKey(time.Now())) }

func (t *trial) prepareAs(target *target, identity Identity, key string) call {
	c := t.setUp(target, identity, key)
	c.before = t.count(c)
	return c
}

// setUp is prepareAs for a call whose effects are not counted.
func (t *trial) setUp(target *target, identity Identity, key string) call {
	c := call{target: target, scope: t.newScope(key), identity: identity, key: key}
	for _, setup := range target.Setup {
		e := t.send(identity.sign(t.render(c.scope, setup.Request)).with(keyHeader + ": " + t.newKey(time.Now())))
		if !e.ok() {
			t.inconclusive("the setup request %s %s got %s", cmp.Or(setup.Method, http.MethodPost), setup.URL, e)
		}
		for _, name := range slices.Sorted(maps.Keys(setup.Capture)) {
			from := setup.Capture[name]
			value := e.header.Get(from)
			if strings.HasPrefix(from, "/") {
				value = scalar(decode(e.body), from)
			}
			if value == "" {
				t.inconclusive("the response to the setup request has no %s", from)
			}
			t.secrets.addNamed(name+" "+from, value)
			c.scope.values["fixture."+name] = value
		}
	}
	if target.Topic == "" {
		c.unsigned = t.render(c.scope, target.Request)
	} else {
		c.unsigned, _ = c.scope.renderEvent(target.Body) // checkConsumer has rendered it
	}
	t.stub.take() // the calls of the setup are not the operation's
	return c
}

func (t *trial) render(s scope, r Request) message {
	m, err := s.render(r)
	if err != nil {
		t.inconclusive("%s", err)
	}
	return m
}
