package idempotency

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"time"
)

// series lists the series of a metric that are not 0.
func (s *service[Tx]) series(name string) string {
	var lines []string
	for _, m := range s.Collect(context.Background()) {
		for _, series := range m.Series {
			if m.Name == name && series.Value != 0 {
				lines = append(lines, fmt.Sprint(series.Labels, " ", series.Value))
			}
		}
	}
	return strings.Join(lines, ", ")
}

func testObserve[Tx any](f *fixture[Tx]) {
	s := f.service(Options{Observe: true, Client: func(*http.Request) string { return "app" }}).local(nil)
	given := s.post("").want(f, "201").Header().Get(keyHeader)
	s.post("").want(f, "201")
	s.post("short").want(f, "201")
	s.post(given).want(f, "201 replayed")
	f.wantEffects("order order order")
	if got, want := s.series("idempotency_requests_total"), "[POST / app malformed] 1, [POST / app missing] 2, [POST / app valid] 1"; got != want {
		f.Errorf("got %s, want %s", got, want)
	}
}

func (s *service[Tx]) lookUp(key string) reply {
	r := httptest.NewRequest(http.MethodGet, "/operations/"+strings.ReplaceAll(key, "/", "%2F"), nil)
	r.Header.Set("Authorization", "secret-acme")
	return s.do(r)
}

func testLookup[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).phased(func(*http.Request, string) error { return http.ErrAbortHandler })
	s.mux.Handle("GET /operations/{key}", s.Lookup())
	s.handle("POST /refunds", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Location", "/refunds/1")
		fmt.Fprint(w, `{"id": 1}`)
	})
	const key = "orders/2026/000017"
	other := request("/refunds", key, "")
	other.Header.Set("Authorization", "secret-other")
	s.do(other).want(f, "200")
	s.lookUp(key).want(f, "404 operation_not_found")
	s.post(key).want(f, unknown)
	s.do(request("/refunds", key, "")).want(f, "200")
	got := regexp.MustCompile(`,"created_at":"[^"]+Z"`).ReplaceAllString(s.lookUp(key).want(f, "200").Body.String(), "")
	want := `{"key":"` + key + `","operations":[{"operation":"POST /orders/{shop}","status":"in_progress"},` +
		`{"operation":"POST /refunds","status":"completed","response":{"status":200,"location":"/refunds/1","body":{"id":1}}}]}` + "\n"
	if got != want {
		f.Errorf("got  %swant %s", got, want)
	}
	s.lookUp("short").want(f, "400 idempotency_key_malformed")
	s.lookUp(keyAged(100*time.Hour)).want(f, tooOld)
	s.do(httptest.NewRequest(http.MethodGet, "/operations/"+NewKey(), nil)).want(f, "401 unauthenticated")
}

func testTenants[Tx any](f *fixture[Tx]) {
	ttls := map[string]time.Duration{"brief": time.Hour, "patient": 200 * time.Hour}
	s := f.service(Options{TenantTTL: func(tenant string) time.Duration { return ttls[tenant] }}).local(nil)
	long := ""
	for range 400 {
		long += rand.Text()
	}
	const invalid = "400 idempotency_scope_invalid"
	for _, c := range []struct {
		tenant string
		age    time.Duration
		want   string
	}{{"brief", 2 * time.Hour, tooOld}, {"acme", 2 * time.Hour, "201"}, {"acme", 100 * time.Hour, tooOld}, {"patient", 100 * time.Hour, "201"},
		{"a\x00", 0, invalid}, {"a\xff", 0, invalid}, {long, 0, invalid}} {
		r := request("/", keyAged(c.age), "")
		r.Header.Set("Authorization", c.tenant)
		s.do(r).want(f, c.want)
	}
	f.want("SELECT expires_at - created_at FROM idempotency_keys WHERE tenant_id = 'patient'", "8 days 08:00:00")
}

func testDuplicates[Tx any](f *fixture[Tx]) {
	f = f.at(createTables(f, f.server, f.open)) // other tests' comparisons may still be due
	one, other, key := f.service(Options{}).local(nil), f.service(Options{}).local(nil), NewKey()
	rows := func(want string) {
		eventually(f, "the comparison", func() bool {
			return f.value("SELECT count(*) FROM idempotency_recent WHERE seen_at > now() - interval '1 minute'") == want
		})
	}
	one.do(request("/", key, "1")).want(f, "201")
	one.do(request("/", key, "1")).want(f, "201 replayed")
	one.do(request("/", NewKey(), "2")).want(f, "201")
	rows("2")
	f.exec("UPDATE idempotency_recent SET seen_at = now() - interval '11 minutes'")
	one.do(request("/", NewKey(), "2")).want(f, "201")
	rows("1")
	other.do(request("/", NewKey(), "2")).want(f, "201")
	other.do(request("/", NewKey(), "2")).want(f, "201")
	eventually(f, "two duplicates", func() bool { return other.series("dup_detector_suspected_duplicates_total") == "[POST /] 2" })
	if got := one.counts.duplicates.Total(); got != 0 {
		f.Errorf("a replay, another body and an old request count as %d duplicates", got)
	}
	must(f, one.pruneRecent(f.Context()))
	f.want("SELECT count(*) FROM idempotency_recent", "1")
}
