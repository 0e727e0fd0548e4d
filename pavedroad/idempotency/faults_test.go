package idempotency

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"time"
)

func testCopyInFlight[Tx any](f *fixture[Tx]) {
	g, key := newGate(), NewKey()
	s, replica := f.serviceAt(f.url, 1, Options{}).local(g.pause), f.service(Options{}).local(nil)
	first := s.start(key)
	<-g.reached // the pool's only connection is in use
	s.post(key).want(f, busy)
	s.do(request("/orders/7", key, "[]")).want(f, reused)
	replica.post(key).want(f, busy)
	f.want("SELECT count(*) FROM idempotency_keys", "0")
	close(g.opened)
	(<-first).want(f, "201")
	replica.post(key).want(f, "201 replayed")
	f.wantEffects("order")
	f.want("SELECT count(*) FROM idempotency_keys k, effects e WHERE k.xmin = e.xmin", "1") // one transaction
}

func testBurst[Tx any](f *fixture[Tx]) {
	const keys, copies = 12, 6
	vendor := func(*http.Request, string) error { return nil }
	replicas := []*service[Tx]{f.service(Options{}).local(nil).phased(vendor), f.service(Options{}).local(nil).phased(vendor)}
	var executed [keys]atomic.Int32
	var requests sync.WaitGroup
	for k := range keys {
		key, target := NewKey(), []string{"/", "/orders/7"}[k%2]
		for c := range copies {
			requests.Go(func() {
				switch got := replicas[c%2].do(request(target, key, "")).String(); got {
				case "201":
					executed[k].Add(1)
				case "201 replayed", busy:
				default:
					f.Errorf("got %s", got)
				}
			})
		}
	}
	requests.Wait()
	for k := range executed {
		if n := executed[k].Load(); n != 1 {
			f.Errorf("key %d ran %d times", k, n)
		}
	}
	f.want("SELECT count(*) FROM effects", fmt.Sprint(keys+keys/2))
}

func testClientGone[Tx any](f *fixture[Tx]) {
	ctx, disconnect := context.WithCancel(f.Context())
	s, key := f.service(Options{}), NewKey()
	s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		disconnect()
		id, err := s.write(r.Context(), "order")
		respond(w, id, err)
	})
	s.do(request("/orders/7", key, "{}").WithContext(ctx))
	s.post(key).want(f, "201 replayed")
	f.wantEffects("order")
}

func testLostCommit[Tx any](f *fixture[Tx]) {
	proxy := f.server.Proxy(f, f.url)
	var atVendor func()
	local := f.serviceAt(proxy.URL, 2, Options{}).local(nil)
	phased := f.serviceAt(proxy.URL, 2, Options{}).phased(func(*http.Request, string) error {
		atVendor()
		return nil
	})
	// No comparison of recent requests is started, whose commit the proxy could cut instead.
	local.recent.requests, phased.recent.requests = map[int64]sighting{}, map[int64]sighting{}
	for _, c := range []struct {
		service          *service[Tx]
		before, atVendor func()
		retry, effects   string
	}{
		{local, proxy.DropCommit, nil, "201", "order"},
		{local, proxy.DropCommitReply, nil, "201 replayed", "order"},
		{phased, proxy.DropCommit, func() { f.Error("called the vendor after a failed checkpoint") }, "201", "order paid"},
		{phased, proxy.DropCommitReply, func() { f.Error("called the vendor after a failed checkpoint") }, "201", "order paid"},
		{phased, func() {}, proxy.DropCommit, "201", "order paid"},
		{phased, func() {}, proxy.DropCommitReply, "201 replayed", "order paid"},
	} {
		f.exec("DELETE FROM effects")
		key := NewKey()
		c.before()
		atVendor = c.atVendor
		c.service.post(key).want(f, unknown)
		atVendor = func() {}
		retryUntilDone(c.service, key).want(f, c.retry)
		f.wantEffects(c.effects)
	}
	if got := local.Metrics().UnknownOutcomes; got != 2 {
		f.Errorf("counted %d unknown outcomes, want 2", got)
	}
}

// retry posts until the server has noticed the end of an earlier attempt.
func retryUntilDone[Tx any](s *service[Tx], key string) (r reply) {
	for range 3000 {
		if r = s.post(key); r.String() != busy && r.String() != noStore {
			break
		}
		time.Sleep(10 * time.Millisecond)
	}
	return r
}

func testDatabaseDown[Tx any](f *fixture[Tx]) {
	g, key, calls := newGate(), NewKey(), 0
	s := f.service(Options{StuckAfter: 20 * time.Millisecond}).local(func() { calls++; g.pause() })
	first := s.start(key)
	<-g.reached
	f.server.Crash()
	close(g.opened)
	(<-first).want(f, noStore)
	s.post(key).want(f, noStore)
	if calls != 1 {
		f.Errorf("the handler ran %d times, want 1", calls)
	}
	defer run(f, s)()
	eventually(f, "the error of Run", func() bool { return s.logs.contains("background task") })

	must(f, f.server.Restart())
	f.admin.Exec(f.Context(), "SELECT 1") // discards the broken connection
	f.exec(`INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at) VALUES ('t', 'e', 'k', '', false, now())`)
	eventually(f, "the recovery of Run", func() bool { return s.Metrics().StuckInProgress == 1 })
	retryUntilDone(s, key).want(f, "201")
	f.wantEffects("order")
}

func run[Tx any](f *fixture[Tx], s *service[Tx]) (stop func()) {
	ctx, cancel := context.WithCancel(f.Context())
	done := make(chan error)
	go func() { done <- s.Run(ctx) }()
	return func() {
		cancel()
		must(f, <-done)
	}
}

func testFrozenHandler[Tx any](f *fixture[Tx]) {
	g, key := newGate(), NewKey()
	frozen := f.service(Options{Lease: time.Second}).local(g.pause)
	first := frozen.start(key)
	<-g.reached
	retryUntilDone(f.service(Options{}).local(nil), key).want(f, "201")
	frozen.post(key).want(f, "201 replayed")
	close(g.opened)
	(<-first).want(f, noStore)
	f.wantEffects("order")
}

func testResume[Tx any](f *fixture[Tx]) {
	var keys []string
	s, key := f.serviceAt(f.url, 1, Options{}), NewKey()
	s.phased(func(r *http.Request, derived string) error {
		_, err := s.db.Pool().Exec(r.Context(), "SELECT 1") // would wait if the handler held the connection
		must(f, err)
		if keys = append(keys, derived); len(keys) == 1 {
			return io.EOF
		}
		return nil
	})
	s.post(key).want(f, unknown)
	s.do(request("/orders/7", key, "[]")).want(f, reused)
	if got, want := s.post(key).want(f, "201").Body.String(), f.value("SELECT id FROM effects WHERE name = 'order'"); got != want {
		f.Errorf("resumed with order %s, want %s", got, want)
	}
	s.post(key).want(f, "201 replayed")
	if len(keys) != 2 || keys[0] != keys[1] || keys[0] == key {
		f.Errorf("the vendor got %v for key %s", keys, key)
	}
	f.wantEffects("order paid")
	f.want("SELECT count(*) FROM idempotency_keys WHERE request IS NULL AND recovery_state IS NULL", "1")
}

// The original wakes while its successor is at the vendor, and then after the successor has finished.
func testTakeover[Tx any](f *fixture[Tx]) {
	for _, successorDone := range []bool{false, true} {
		f.exec("DELETE FROM effects")
		slow, next, key := newGate(), newGate(), NewKey()
		original := f.service(Options{}).phased(func(*http.Request, string) error { slow.pause(); return nil })
		successor := f.service(Options{}).phased(func(*http.Request, string) error { next.pause(); return nil })
		first := original.start(key)
		<-slow.reached
		successor.post(key).want(f, busy)
		f.exec("UPDATE idempotency_keys SET locked_until = now() WHERE status = 'in_progress'")
		second := successor.start(key)
		<-next.reached
		finish := func() {
			close(next.opened)
			(<-second).want(f, "201")
		}
		if successorDone {
			finish()
		}
		close(slow.opened)
		(<-first).want(f, busy)
		if !successorDone {
			original.post(key).want(f, busy) // the original has not ended the successor's lease
			finish()
		}
		original.post(key).want(f, "201 replayed")
		f.wantEffects("order paid")
	}
}

// A transaction that is open after the lease has ended makes a copy neither wait nor take over.
func testLockedRecord[Tx any](f *fixture[Tx]) {
	g, key := newGate(), NewKey()
	s := f.service(Options{})
	s.handle("/", func(w http.ResponseWriter, r *http.Request) {
		s.Checkpoint(r.Context(), "called", nil)
		s.db.Pool().Exec(r.Context(), "UPDATE idempotency_keys SET locked_until = now()")
		id, err := s.write(r.Context(), "order")
		g.pause()
		respond(w, id, err)
	})
	first := s.start(key)
	<-g.reached
	s.post(key).want(f, busy)
	close(g.opened)
	(<-first).want(f, "201")
	f.wantEffects("order")
}

func testResolver[Tx any](f *fixture[Tx]) {
	var derived string
	key, options := NewKey(), Options{StuckAfter: 40 * time.Millisecond}
	crashed := f.service(options).phased(func(_ *http.Request, k string) error { derived = k; return io.EOF })
	post := func() reply {
		r := request("/orders/7?gift=1", key, `{"sku": 1}`)
		r.Header.Set("Cookie", "secret-cookie")
		return crashed.do(r)
	}
	post().want(f, unknown)
	f.want("SELECT position('secret' IN encode(request, 'escape')) FROM idempotency_keys", "0")

	routeless := f.service(options)
	stop := run(f, routeless)
	eventually(f, "the stuck count and the error", func() bool {
		return routeless.Metrics().StuckInProgress == 1 && routeless.logs.contains("answered 404")
	})
	stop()

	var calls atomic.Int32
	vendor := func(r *http.Request, k string) error {
		got := fmt.Sprintln(k, Tenant(r.Context()), r.PathValue("shop"), r.URL.RawQuery, r.Header.Get("Content-Type"), readAll(r.Body))
		if want := derived + ` acme 7 gift=1 application/json {"sku": 1}` + "\n"; got != want {
			f.Errorf("resumed with %q, want %q", got, want)
		}
		if calls.Add(1) == 1 {
			return io.EOF
		}
		return nil
	}
	for range 2 {
		defer run(f, f.service(options).phased(vendor))()
	}
	eventually(f, "the completion", func() bool { return f.value("SELECT status FROM idempotency_keys") == "completed" })
	post().want(f, "201 replayed")
	f.wantEffects("order paid")
	must(f, routeless.count(f.Context()))
	if calls.Load() != 2 || routeless.Metrics().StuckInProgress != 0 {
		f.Errorf("%d calls to the vendor, and %+v", calls.Load(), routeless.Metrics())
	}
}
