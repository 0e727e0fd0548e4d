package idempotency

import (
	"net/http"
	"time"
)

// failedAt leaves an operation unfinished in a service with the default pace.
func (f *fixture[Tx]) failedAt(v *vendor) *service[Tx] {
	s := f.service(Options{MaxAttempts: 1}).phased(func(*http.Request, string) error { return v.charge() })
	s.post(NewKey()).want(f, unknown)
	return s
}

// setTimes sets the seconds since the end of the lease, and from the operation's start to that end.
func (f *fixture[Tx]) setTimes(idle, failing float64) {
	f.exec("UPDATE idempotency_keys SET locked_until = now() - make_interval(secs => $1), created_at = now() - make_interval(secs => $2)", idle, idle+failing)
}

func (f *fixture[Tx]) sweepEarly(r *earlyResolver[Tx]) {
	must(f, r.sweep(f.Context()))
	must(f, r.attempts.Wait())
}

func testBackoff[Tx any](f *fixture[Tx]) {
	var v vendor
	s := f.failedAt(&v)
	for _, c := range []struct {
		name          string
		idle, failing float64
		calls         int32
		counted       string
	}{
		{name: "live lease", idle: -30, failing: 600, counted: "0 false"},
		{name: "slow first attempt", idle: 2, failing: 30, calls: 1, counted: "0 false"},
		{name: "in the back-off", idle: 30, failing: 60, counted: "0 false"},
		{name: "after the back-off", idle: 60, failing: 60, calls: 1, counted: "0 false"},
		{name: "in the longest wait", idle: 270, failing: 3600, counted: "0 false"},
		{name: "after the longest wait", idle: 300, failing: 3600, calls: 1, counted: "1 true"},
		{name: "no attempt left", idle: 60, failing: 1, counted: "1 true"},
	} {
		v.calls.Store(0)
		f.setTimes(c.idle, c.failing)
		f.sweepEarly(newEarlyResolver(s.Middleware))
		f.sweep(s, 1)
		if counted := f.value("SELECT attempts || ' ' || queued FROM idempotency_failures"); counted != c.counted || v.calls.Load() != c.calls {
			f.Errorf("%+v: got %d calls and %s", c, v.calls.Load(), counted)
		}
	}
}

func testEarlyWithoutRoute[Tx any](f *fixture[Tx]) {
	var v vendor
	s, other, requests := f.failedAt(&v), f.service(Options{}), 0
	other.mux.HandleFunc("/", func(http.ResponseWriter, *http.Request) { requests++ })
	f.setTimes(2, 0)
	routeless := newEarlyResolver(other.Middleware)
	f.sweepEarly(routeless)
	f.sweepEarly(routeless)
	f.sweepEarly(newEarlyResolver(s.Middleware))
	if requests != 1 || v.calls.Load() != 2 {
		f.Errorf("%d requests without a route and %d calls, want 1 and 2", requests, v.calls.Load())
	}
	f.want("SELECT attempts FROM idempotency_failures", "0")
}

func testEarlyInRun[Tx any](f *fixture[Tx]) {
	var v vendor
	s := f.failedAt(&v)
	v.up.Store(true)
	f.setTimes(2, 0)
	defer run(f, s)()
	eventually(f, "the completion", func() bool { return f.value("SELECT status FROM idempotency_keys") == "completed" })
	f.wantEffects("order paid")
	if f.service(Options{StuckAfter: 5 * time.Minute}).retriesEarly {
		f.Error("a program that sets StuckAfter must keep its pace")
	}
}
