package idempotency

import (
	"context"
	"sync/atomic"
	"time"
)

// A lease is a handler's context. Its deadline moves with each recovery point, up to the
// request's own. It ends with context.DeadlineExceeded, as do the contexts made from it.
type lease struct {
	context.Context // for values only

	length   time.Duration
	limit    time.Time // the request's deadline; zero without one
	deadline atomic.Pointer[time.Time]
	timer    *time.Timer
	life     context.Context
	cancel   context.CancelCauseFunc
}

func newLease(values context.Context, length time.Duration, limit time.Time, expire func()) *lease {
	l := &lease{Context: values, length: length, limit: limit}
	l.life, l.cancel = context.WithCancelCause(context.Background())
	l.timer = time.AfterFunc(l.extend(), func() {
		expire()
		l.cancel(context.DeadlineExceeded)
	})
	return l
}

// extend moves the deadline, and returns the time until then.
func (l *lease) extend() time.Duration {
	deadline := time.Now().Add(l.length)
	if !l.limit.IsZero() && l.limit.Before(deadline) {
		deadline = l.limit
	}
	l.deadline.Store(&deadline)
	return time.Until(deadline)
}

func (l *lease) renew() { l.timer.Reset(l.extend()) }

// ended reads the clock, since a callee may see the deadline pass before the timer fires.
func (l *lease) ended() bool { return l.Err() != nil || !time.Now().Before(*l.deadline.Load()) }

func (l *lease) release() {
	l.timer.Stop()
	l.cancel(context.Canceled)
}

func (l *lease) Deadline() (time.Time, bool) { return *l.deadline.Load(), true }
func (l *lease) Done() <-chan struct{}       { return l.life.Done() }
func (l *lease) Err() error                  { return context.Cause(l.life) }

// AfterFunc lets package context watch the lease without a goroutine.
func (l *lease) AfterFunc(f func()) (stop func() bool) { return context.AfterFunc(l.life, f) }
