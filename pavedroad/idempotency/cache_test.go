package idempotency

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
)

func TestCache(t *testing.T) {
	server := pgtest.New(t)
	t.Run("sql", func(t *testing.T) { cacheSuite(t, server, openSQL) })
	t.Run("pgx", func(t *testing.T) { cacheSuite(t, server, openPGX) })
	t.Run("storm", func(t *testing.T) { testStorm(t, server) })
}

// cacheSuite also repeats the tests of how the table identifies a request.
func cacheSuite[Tx any](t *testing.T, server *pgtest.Server, open opener[Tx]) {
	url := createTables(t, server, open)
	for name, test := range map[string]func(*fixture[Tx]){
		"other requests": testCacheOtherRequests[Tx], "lost record": testCacheLostRecord[Tx], "expiry": testCacheExpiry[Tx],
		"hot key": testCacheHotKey[Tx], "own attempt": testCacheOwnAttempt[Tx], "headers": testCacheHeaders[Tx],
		"second schema": testCacheSecondSchema[Tx], "replay": testReplay[Tx], "scope": testScope[Tx], "statuses": testStatuses[Tx],
		"renamed route": testRenamedRoute[Tx], "forms": testForms[Tx], "gzip": testGzip[Tx], "route hosts": testRouteHosts[Tx],
		"older form": testOlderForm[Tx], "burst on a small pool": testBurst[Tx], "unmigrated": testUnmigrated[Tx],
	} {
		t.Run(name, func(t *testing.T) {
			f := (&fixture[Tx]{T: t, server: server, open: open, cacheBytes: 1 << 20}).at(url)
			f.exec("DELETE FROM idempotency_keys; DELETE FROM effects")
			test(f)
		})
	}
}

// stopClock returns the function that moves the cache's clock.
func stopClock(c *cache) (advance func(time.Duration)) {
	now := time.Now()
	c.now = func() time.Time { return now }
	return func(d time.Duration) { now = now.Add(d) }
}

// cachedKey returns the key of a completed request whose record is in the cache.
func (s *service[Tx]) cachedKey(t testing.TB) string {
	t.Helper()
	key := NewKey()
	s.post(key).want(t, "201")
	s.post(key).want(t, "201 replayed")
	return key
}

type statementCounter struct{ atomic.Int64 }

func (c *statementCounter) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	c.Add(1)
	return ctx
}

func (*statementCounter) TraceQueryEnd(context.Context, *pgx.Conn, pgx.TraceQueryEndData) {}

func (c *statementCounter) open(t testing.TB, url string, size int) pavedroad.DB[pgx.Tx] {
	config, err := pgxpool.ParseConfig(url)
	must(t, err)
	config.MaxConns, config.ConnConfig.Tracer = int32(size), c
	pool, err := pgxpool.NewWithConfig(context.Background(), config)
	must(t, err)
	t.Cleanup(pool.Close)
	return pavedroad.FromPGX(pool)
}

func testStorm(t *testing.T, server *pgtest.Server) {
	const replays = 5000
	counter := new(statementCounter)
	f := (&fixture[pgx.Tx]{T: t, server: server, open: counter.open}).at(createTables(t, server, openPGX))
	statements := func(cacheBytes, clients int) int64 {
		s, key := f.service(Options{CacheBytes: cacheBytes}).local(nil), NewKey()
		if s.cache != nil {
			stopClock(s.cache)
		}
		s.post(key).want(t, "201")
		counter.Store(0)
		var storm sync.WaitGroup
		for range clients {
			storm.Go(func() {
				for range replays / clients {
					s.post(key).want(t, "201 replayed")
				}
			})
		}
		storm.Wait()
		if counted := s.Metrics().Replays; counted != replays {
			t.Errorf("the metrics have %d replays", counted)
		}
		return counter.Load()
	}
	without, serial, parallel := statements(0, 2), statements(1<<20, 1), statements(1<<20, 1000)
	t.Logf("statements for %d replays: %d without the cache, %d with it, %d from 1,000 clients at once", replays, without, serial, parallel)
	if max(serial, parallel) > without/100 {
		t.Error("want at most a hundredth")
	}
	f.wantEffects("order order order")
}

func testCacheOtherRequests[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).local(nil)
	stopClock(s.cache)
	key := s.cachedKey(f)
	s.do(request("/orders/7", key, `{"more":1}`)).want(f, reused)
	s.do(request("/orders/8", key, "{}")).want(f, reused)
	other := request("/orders/7", key, "{}")
	other.Header.Set("Authorization", "secret-other")
	s.do(other).want(f, "201")
	s.post(NewKey()).want(f, "201")
	s.post(key).want(f, "201 replayed")
}

func testCacheLostRecord[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).local(nil)
	advance := stopClock(s.cache)
	key := s.cachedKey(f)
	f.exec("DELETE FROM idempotency_keys; DELETE FROM effects")
	advance(replayLife - 1)
	s.post(key).want(f, "201 replayed")
	advance(1)
	s.post(key).want(f, "201")
	f.wantEffects("order")
}

// The record's own expiry counts, whatever the TTL is now. The clock jumps during the search,
// so that the entry's life ends after an expiry that is an hour away.
func testCacheExpiry[Tx any](f *fixture[Tx]) {
	key := NewKey()
	f.service(Options{TTL: time.Hour}).local(nil).post(key).want(f, "201")
	var advance func(time.Duration)
	var searches int
	s := f.service(Options{TenantTTL: func(string) time.Duration {
		if searches++; searches == 2 { // the first call checks the key's age
			advance(time.Hour)
		}
		return 0
	}}).local(nil)
	advance = stopClock(s.cache)
	s.post(key).want(f, "201 replayed")
	f.exec("UPDATE idempotency_keys SET expires_at = now() - interval '1 second'")
	s.post(key).want(f, tooOld)
}

func testCacheHotKey[Tx any](f *fixture[Tx]) {
	g, key := newGate(), NewKey()
	first := f.service(Options{}).local(g.pause).start(key)
	<-g.reached
	s := f.service(Options{}).local(nil)
	advance := stopClock(s.cache)
	s.post(key).want(f, busy)
	close(g.opened)
	(<-first).want(f, "201")
	advance(time.Second - 1)
	s.post(key).want(f, busy)
	advance(1)
	s.post(key).want(f, "201 replayed")
	if counted := s.counts.conflicts.Total(); counted != 2 {
		f.Errorf("the metrics have %d conflicts", counted)
	}
	f.wantEffects("order")
}

func testCacheOwnAttempt[Tx any](f *fixture[Tx]) {
	g, key, failure := newGate(), NewKey(), errors.New("the vendor is down")
	s := f.service(Options{}).phased(func(*http.Request, string) error {
		g.pause()
		return failure
	})
	stopClock(s.cache)
	first := s.start(key)
	<-g.reached
	s.post(key).want(f, busy)
	close(g.opened)
	(<-first).want(f, unknown)
	failure = nil
	s.post(key).want(f, "201")
	s.post(key).want(f, "201 replayed")
	f.wantEffects("order paid")
}

func testCacheHeaders[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).handle("/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/orders/1")
		w.WriteHeader(http.StatusCreated)
	})
	stopClock(s.cache)
	key := NewKey()
	for range 4 {
		location := s.post(key).Header()["Location"]
		if location[0] != "/orders/1" {
			f.Errorf("got the location %s", location)
		}
		location[0] = "changed by outer middleware"
	}
}

func testCacheSecondSchema[Tx any](f *fixture[Tx]) {
	f = f.at(createTables(f, f.server, f.open))
	must(f, pavedroad.Migrate(f.Context(), f.open(f, f.url, 1).InSchema("second"), pavedroad.Idempotency))
	s := f.serviceAt(f.url, 1, Options{}).local(nil)
	stopClock(s.cache)
	key := s.cachedKey(f)
	_, err := s.db.Pool().Exec(f.Context(), "SET search_path = second, public")
	must(f, err)
	s.post(NewKey()).want(f, "201")
	s.post(key).want(f, "201")
}

func TestCacheKeepsItsLimit(t *testing.T) {
	c := newCache(25_000)
	advance := stopClock(c)
	isCached := func(key byte, size int) bool {
		cached := true
		c.read(t.Context(), cacheKey{key}, func(context.Context) (*record, error) {
			cached = false
			header := http.Header{"Link": {strings.Repeat("x", size/4)}}
			return &record{status: statusCompleted, response: response{201, header, make([]byte, size/2)}}, nil
		})
		return cached
	}
	for i, step := range []struct {
		key    byte
		size   int
		cached bool
	}{
		{1, 10_000, false}, {2, 10_000, false}, {1, 10_000, true},
		{3, 10_000, false}, {2, 10_000, true}, {1, 10_000, false}, // the oldest gives way
		{4, 30_000, false}, {4, 30_000, false}, {3, 10_000, true}, // one that cannot fit evicts none
	} {
		if cached := isCached(step.key, step.size); cached != step.cached || c.size > c.limit {
			t.Errorf("step %d: cached = %v, with %d bytes", i, cached, c.size)
		}
	}
	advance(replayLife)
	isCached(5, 0)
	if len(c.entries) != 1 {
		t.Errorf("%d entries, want only the fresh one", len(c.entries))
	}
}

func TestCopiesShareASearch(t *testing.T) {
	const copies = 10
	for name, c := range map[string]struct {
		first    func() (*record, error)
		forget   bool
		searches int64 // after the first
	}{
		"completed":   {first: func() (*record, error) { return &record{status: statusCompleted}, nil }},
		"in progress": {first: func() (*record, error) { return &record{status: statusInProgress}, nil }},
		"forgotten":   {first: func() (*record, error) { return &record{status: statusInProgress}, nil }, forget: true, searches: 1},
		"acquired":    {first: func() (*record, error) { return nil, nil }, searches: 1},
		"client gone": {first: func() (*record, error) { return nil, context.Canceled }, searches: 1},
		"panic":       {first: func() (*record, error) { panic("in TenantTTL") }, searches: 1},
		"lease ended": {first: func() (*record, error) { return &record{status: statusInProgress, leaseEnded: true}, nil }, searches: copies + 1},
		"differs":     {first: func() (*record, error) { return &record{status: statusInProgress, differs: true}, nil }, searches: copies + 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			shared, answer := newCache(1<<20), make(chan struct{})
			go func() {
				defer func() { recover() }()
				shared.read(t.Context(), cacheKey{}, func(context.Context) (*record, error) {
					<-answer
					return c.first()
				})
			}()
			synctest.Wait()
			var searches atomic.Int64
			read := func() {
				found, err := shared.read(t.Context(), cacheKey{}, func(context.Context) (*record, error) {
					searches.Add(1)
					return &record{status: statusCompleted}, nil
				})
				if found == nil || found.leaseEnded || err != nil {
					t.Errorf("%s: a copy got %+v, %v", name, found, err)
				}
			}
			for range copies {
				go read()
			}
			synctest.Wait()
			if c.forget {
				shared.forget(cacheKey{})
			}
			close(answer)
			synctest.Wait()
			read()
			if got := searches.Load(); got != c.searches {
				t.Errorf("%s: %d further searches, want %d", name, got, c.searches)
			}
		})
	}
}
