package probe

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/sleep"
)

func (c Counter) set() bool { return c.Get != "" || c.Query != "" }

// count reads the call's counter; it is 0 without one. Reading has no effect, so the budget is not charged.
func (t *trial) count(c call) int {
	counter := c.target.Counter
	if t.decided() || !counter.set() {
		return 0
	}
	if counter.Query != "" {
		ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Request)
		defer cancel()
		n := 0
		query, args, err := c.scope.query(counter.Query)
		if err == nil {
			n, err = counter.SQL(ctx, query, args...)
		}
		if err != nil {
			t.inconclusive("cannot count effects by SQL: %s", err)
		}
		return n
	}
	m := c.identity.sign(t.render(c.scope, c.target.counterRequest()))
	e := t.patiently(func() *exchange {
		e := &exchange{request: m}
		if !t.decided() {
			t.client.do(t.ctx, 0, e)
		}
		return e
	})
	document := decode(e.body)
	value := locate(document, counter.Pointer)
	items, isArray := value.([]any)
	n, err := strconv.Atoi(scalar(document, counter.Pointer))
	switch {
	case e.environmental() != "":
		t.inconclusive("cannot count effects: %s", e.environmental())
	case e.status == http.StatusNotFound: // nothing exists yet; P-00 shows a wrong URL, whose count never rises
		return 0
	case !e.ok():
		t.inconclusive("cannot count effects: the GET got %s", e)
	case isArray:
		return len(items)
	case err != nil && (value != nil || document == nil): // null is how some languages write an empty list
		t.inconclusive("cannot count effects: the response has no integer or array at %q", counter.Pointer)
	}
	return n
}

// counterRequest has the operation's own headers, such as a tenant or an API version.
func (o *Operation) counterRequest() Request {
	return Request{Method: http.MethodGet, URL: o.Counter.Get, Header: o.Header}
}

// added returns the effects since the call was prepared; it is 0 without a counter. It waits for a counter
// that is below the expected number, and for a further effect that is as late as those of P-00.
func (t *trial) added(c call, expected int) int {
	o := c.target
	if !o.Counter.set() {
		return 0
	}
	if !t.hurried && !t.decided() {
		t.awaitWork(o)
	}
	patience := 3 * t.Waits.Poll
	if o.accepts {
		patience = t.Waits.Accepted
	}
	n := t.count(c) - c.before
	for ; n < expected && patience > 0 && !t.decided(); patience -= t.Waits.Poll {
		t.sleep(t.Waits.Poll)
		n = t.count(c) - c.before
	}
	return n
}

// awaitWork gives the requests that were sent since the last wait the time to have their effects.
func (t *trial) awaitWork(o *target) {
	if o.lag > 0 && t.waited != t.report.Spent {
		t.waited = t.report.Spent
		sleep.For(t.ctx, o.lag*5/4+t.Waits.Stall)
	}
}

// same reports whether two responses show one execution, however they are spelled.
func (o *target) same(a, b *exchange) bool {
	if x, y := a.id(o.ID), b.id(o.ID); x != "" && y != "" {
		return x == y
	}
	return sameBody(a, b)
}

// atMostOnce fails the trial if the call had several effects, and returns their number.
func (t *trial) atMostOnce(c call, what string, answers ...*exchange) int {
	if t.decided() {
		return 0
	}
	o := c.target
	var results []*exchange // one for each execution
	succeeded, byID := 0, true
next:
	for _, e := range answers {
		if !e.ok() || e.unreadable() != "" {
			continue
		}
		succeeded, byID = 1, byID && e.id(o.ID) != ""
		for _, earlier := range results {
			if o.same(earlier, e) || e.id(o.ID) == "" && (e.marker() != "" || earlier.marker() != "") {
				continue next
			}
		}
		results = append(results, e)
	}
	n, proof := len(results), byID && len(results) > 1
	t.result.Counted = o.counting
	if o.Counter.set() {
		// Other traffic can raise a counter that does not name the logical operation.
		n, proof = t.added(c, succeeded), proof || strings.Contains(o.Counter.Get+o.Counter.Query, "{{")
	}
	switch {
	case t.decided() || n <= 1:
	case o.Counter.set() || byID:
		t.proof = proof
		t.fail("%s had %d effects", what, n)
	default:
		t.fail("%s got different successful responses, so the operation seems to have run %d times", what, n)
	}
	return n
}

// once requires exactly one effect, and answers that the environment cannot explain.
func (t *trial) once(c call, what string, answers ...*exchange) {
	n := t.atMostOnce(c, what, answers...)
	t.screen(answers...)
	if n < 1 {
		t.inconclusive("%s had no effect that the probe could count", what)
	}
	t.repeated = append(t.repeated, repeatedCall{call: c, answers: answers, at: time.Now()})
}

// observable ends a trial whose pass would rest on responses that are the same for every execution.
func (t *trial) observable() {
	if !t.target.distinct && !t.target.Counter.set() {
		t.inconclusive("all responses of the operation are alike, so a second effect would not show; count effects by GET or SQL")
	}
}
