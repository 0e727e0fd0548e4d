package probe

import (
	"context"
	"io"
	"net/http"
	"time"
)

// afterRestart (P-20).
func afterRestart(t *trial) {
	c := t.complete()
	t.stillReplays(c, "a repeated request") // a service may store the response after sending it
	t.interrupt(c.call)
	t.stillReplays(c, "a request that was repeated after a restart")
	t.pass("after a restart, a completed request got its replay")
}

// changedAfterRestart (P-20b) is P-03, or else P-07b, with a restart before the first change.
func changedAfterRestart(t *trial) {
	restart := func(c call) {
		t.repeat(c.request()) // a service may store the response after sending it
		t.interrupt(c)
	}
	if t.target.values > 0 {
		t.changeValues(restart)
	} else {
		t.changePath(restart)
	}
}

// interrupt restarts the service of the call, requires that it went down, and waits until it answers again.
func (t *trial) interrupt(c call) {
	if t.decided() {
		return
	}
	ctx, cancel := context.WithTimeout(t.ctx, t.Waits.Startup+t.Waits.Grace)
	defer cancel()
	down := t.watch(ctx, c.unsigned)
	t.restart()
	select {
	case <-down:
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

// watch signals that the service went down: it closed an idle connection, or could not be reached.
func (t *trial) watch(ctx context.Context, m message) <-chan struct{} {
	down := make(chan struct{}, 2)
	until := func(interrupted func()) {
		t.pending.Go(func() {
			if interrupted(); ctx.Err() == nil {
				down <- struct{}{}
			}
		})
	}
	if conn, err := t.client.connect(ctx, m.url, 0); err == nil {
		until(func() { _, _ = io.Copy(io.Discard, conn) })
	}
	sleep(ctx, t.Waits.Stall) // for the service to accept the connection
	until(func() {
		for t.client.answers(ctx, m) {
			sleep(ctx, t.Waits.Poll)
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
		if sleep(ctx, t.Waits.Poll); ctx.Err() != nil {
			t.inconclusive("the service did not answer within %s of the restart", t.Waits.Startup)
		}
	}
}
