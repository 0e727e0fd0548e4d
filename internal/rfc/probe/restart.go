package probe

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"time"

	"github.com/evctl/evctl/internal/sleep"
)

// P-27 can miss a short gap between two commits, so its result states how many operations were
// interrupted. A key that still gets 409 five seconds after its lease fails the test. P-20, P-20b
// and P-27 are undecided if they see no interruption, for which they send OPTIONS requests.

// afterRestart (P-20).
func afterRestart(t *trial) {
	c := t.complete()
	t.stillReplays(c, "a repeated request") // a service may store the response after sending it
	t.interrupt(c.call, func() {})
	t.stillReplays(c, "a request that was repeated after a restart")
	t.pass("after a restart, a completed request got its replay")
}

// changedAfterRestart (P-20b) is P-03, or else P-07b, with a restart before the first change.
func changedAfterRestart(t *trial) {
	restart := func(c call) {
		t.repeat(c.request()) // a service may store the response after sending it
		t.interrupt(c, func() {})
	}
	if t.target.values > 0 {
		t.changeValues(restart)
	} else {
		t.changePath(restart)
	}
}

// P-27 sends crashCalls operations, and retries at most crashRetried of them.
const crashCalls, crashRetried = 16, 6

// crashInFlight (P-27) spreads operations over the time that a restart takes to kill the service, so that some are running then.
func crashInFlight(t *trial) {
	o := t.target
	calls, firsts := make([]call, crashCalls), make([]*exchange, crashCalls)
	for i := range calls {
		calls[i] = t.setUp(o, t.Identity, t.newKey(time.Now()))
		firsts[i] = &exchange{request: calls[i].request()}
		if stall, err := calls[i].scope.headers(o.StallHeader); err == nil && i%2 == 0 {
			firsts[i].request = firsts[i].request.with(stall...)
		}
	}
	for i := range calls { // after all setup requests, which may raise a shared counter
		calls[i].before = t.count(calls[i])
	}
	if !t.charge(crashCalls) {
		return
	}
	series, stop := context.WithCancel(t.ctx)
	sent, interval := 0, max(o.took/4, 2*cmp.Or(t.killing, t.Waits.Stall)/crashCalls)
	t.interrupt(calls[0], func() {
		t.pending.Go(func() {
			for ; sent < crashCalls && series.Err() == nil; sent++ {
				e := firsts[sent]
				t.pending.Go(func() { t.client.do(t.ctx, 0, e) })
				sleep.For(series, interval)
			}
		})
		t.sleep(2 * interval)
	})
	stop()
	t.pending.Wait()
	t.exchanges = nil
	const after = "after a crash during the request"
	start := time.Now() // a lease may have been renewed until the crash
	var retried []repeatedCall
	for i, first := range firsts[:sent] {
		if first.interrupted() && len(retried) < crashRetried && !t.decided() {
			t.exchanges = []*exchange{first}
			last := t.settle(calls[i].request(), start)
			t.screen(last)
			t.completed(last, after)
			retried = append(retried, repeatedCall{call: calls[i], answers: []*exchange{first, last}})
		}
	}
	for _, c := range retried {
		if t.decided() {
			return
		} else if t.exchanges = c.answers; o.separate {
			t.once(c.call, after+", the operation", c.answers[1])
		} else {
			c.before += sent - 1
			t.atMostOnce(c.call, after+", an operation", c.answers[1])
		}
	}
	if len(retried) == 0 {
		t.decide(Skipped, "no request was running when the service went down; a stall header makes that likelier")
	}
	t.pass("a crash interrupted %d requests, and each retry completed with one effect", len(retried))
}

// interrupted reports whether a request may have reached the service, which gave no answer.
func (e *exchange) interrupted() bool {
	return e.err == errClosed || e.err == errTimeout || e.status >= http.StatusBadGateway && e.status <= http.StatusGatewayTimeout
}

// interrupt calls before, restarts the service of the call, requires that it went down, and waits until it answers again.
func (t *trial) interrupt(c call, before func()) {
	if t.decided() {
		return
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Startup+t.Waits.Grace)
	defer cancel()
	down := t.watch(ctx, c.unsigned)
	before()
	start := time.Now()
	t.restart()
	select {
	case at := <-down:
		t.killing = at.Sub(start)
	case <-time.After(t.Waits.Grace):
		t.inconclusive("the restart did not interrupt the service; it must kill the service that answers at the URL")
	}
	cancel()
	t.awaitService(c.unsigned)
}

func (t *trial) restart() {
	ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Startup)
	defer cancel()
	if err := t.Restart(ctx); err != nil {
		t.inconclusive("the restart failed: %s", err)
	}
}

// watch tells when the service went down: it closed an idle connection, or could not be reached.
func (t *trial) watch(ctx context.Context, m message) <-chan time.Time {
	down := make(chan time.Time, 2)
	until := func(interrupted func()) {
		t.pending.Go(func() {
			if interrupted(); ctx.Err() == nil {
				down <- time.Now()
			}
		})
	}
	if conn, err := t.client.connect(ctx, m.url, 0); err == nil {
		until(func() { _, _ = io.Copy(io.Discard, conn) })
	}
	sleep.For(ctx, t.Waits.Stall) // for the service to accept the connection
	until(func() {
		for t.client.answers(ctx, m) {
			sleep.For(ctx, t.Waits.Poll)
		}
	})
	return down
}

// answers reports whether the service, and not only a gateway, answers a request that has no effect.
func (c client) answers(ctx context.Context, m message) bool {
	e := &exchange{request: message{method: http.MethodOptions, url: m.url}}
	c.do(ctx, 0, e)
	return e.err == nil && (e.status < http.StatusBadGateway || e.status > http.StatusGatewayTimeout)
}

func (t *trial) awaitService(m message) {
	ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Startup)
	defer cancel()
	for !t.decided() && !t.client.answers(ctx, m) {
		if !sleep.For(ctx, t.Waits.Poll) {
			t.inconclusive("the service did not answer within %s of the restart", t.Waits.Startup)
		}
	}
}
