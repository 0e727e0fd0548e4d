package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// A shop is the service on a schema of its own, with a vendor that records each key it is sent.
type shop struct {
	*service
	t       *testing.T
	metrics *prometheus.Registry

	mu         sync.Mutex
	vendorKeys []string
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func newShop(t *testing.T) *shop {
	url := os.Getenv("DATABASE_URL")
	if url == "" {
		t.Skip("set DATABASE_URL to a PostgreSQL database")
	}
	schema, settings := "test_"+strings.ToLower(rand.Text()), must(pgxpool.ParseConfig(url))
	settings.ConnConfig.RuntimeParams["search_path"] = schema
	pool := must(pgxpool.NewWithConfig(t.Context(), settings))
	must(pool.Exec(t.Context(), "CREATE SCHEMA "+schema))
	t.Cleanup(func() {
		must(pool.Exec(context.Background(), "DROP SCHEMA "+schema+" CASCADE"))
		pool.Close()
	})
	for range 2 { // the second start finds nothing to do
		if err := migrate(t.Context(), pool); err != nil {
			t.Fatal(err)
		}
	}
	s, box := &shop{t: t}, must(newOutbox(t.Context(), pool))
	payments := httptest.NewServer(http.HandlerFunc(s.charge))
	t.Cleanup(payments.Close)
	s.metrics = newMetrics(box)
	s.service = newService(pool, box, s.metrics, config{must(parseTenants("a=acme,b=other")), vendor(payments.URL), 30 * time.Second})
	return s
}

// charge declines the card "declined", and loses its first answer for the card "flaky".
func (s *shop) charge(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.vendorKeys = append(s.vendorKeys, r.Header.Get("Idempotency-Key"))
	var body struct{ Card string }
	switch err := json.NewDecoder(r.Body).Decode(&body); {
	case err != nil, body.Card == "flaky" && len(s.vendorKeys) == 1:
		w.WriteHeader(http.StatusBadGateway)
	case body.Card == "declined":
		w.WriteHeader(http.StatusPaymentRequired)
	default:
		fmt.Fprint(w, `{"id": "ch_1"}`)
	}
}

// send makes a request such as "POST /orders", and returns the body of a response with the wanted status.
func (s *shop) send(status int, token, key, request, body string) string {
	s.t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, w := httptest.NewRequest(method, path, strings.NewReader(body)), httptest.NewRecorder()
	r.Header.Set("Authorization", "Bearer "+token)
	r.Header.Set("Idempotency-Key", key)
	r.Header.Set("Traceparent", traceparent)
	s.tenants.authenticate(s.routes).ServeHTTP(w, r)
	if w.Code != status {
		s.t.Fatalf("%s: got %d %s, want %d", request, w.Code, w.Body, status)
	}
	return w.Body.String()
}

const traceparent = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"

const newOrder = `{"reference": "cart-17", "sku": "mug-blue", "quantity": 2, "amount_minor": 2400, "currency": "EUR"}`

// place places an order and returns the request that pays it.
func (s *shop) place(key string) string {
	var o order
	if err := json.Unmarshal([]byte(s.send(201, "a", key, "POST /orders", newOrder)), &o); err != nil {
		s.t.Fatal(err)
	}
	return "POST /orders/" + o.ID + "/payment"
}

// want checks the numbers of orders, payments and events.
func (s *shop) want(orders, payments, events int) {
	s.t.Helper()
	got := [3]int{
		strings.Count(s.send(200, "a", "", "GET /orders?reference=cart-17", ""), "order_id"),
		strings.Count(s.send(200, "a", "", "GET /payments?reference=cart-17", ""), "payment_id"),
	}
	err := s.pool.QueryRow(s.t.Context(), "SELECT count(*) FROM outbox WHERE payload::json->>'traceparent' = $1", traceparent).Scan(&got[2])
	if want := [3]int{orders, payments, events}; err != nil || got != want {
		s.t.Errorf("orders, payments and events: got %v, want %v (%v)", got, want, err)
	}
}

func TestRepeatedRequestsHaveOneEffect(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	s.place(key)
	pay := s.place(key)
	first, second := s.send(201, "a", key, pay, `{"card": "visa"}`), s.send(201, "a", key, pay, `{"card": "visa"}`)
	s.send(422, "a", idempotency.NewKey(), pay, `{"card": "visa"}`)
	if first != second || len(s.vendorKeys) != 1 {
		t.Errorf("got %s, then %s, after %d charges", first, second, len(s.vendorKeys))
	}
	s.want(1, 1, 2)
}

func TestOrdersArePlacedAfterAFailover(t *testing.T) {
	s := newShop(t)
	failover := outbox.RecoverOptions{Relay: true, Epoch: 2, Confirm: func(outbox.Plan) error { return nil }}
	if err := outbox.Recover(t.Context(), pavedroad.FromPGX(s.pool), nil, failover); err != nil {
		t.Fatal(err)
	}
	s.place(idempotency.NewKey())
	s.want(1, 0, 1)
}

func TestRetryResumesWithTheSameVendorKey(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	pay := s.place(key)
	s.send(503, "a", key, pay, `{"card": "flaky"}`)
	s.send(422, "a", idempotency.NewKey(), pay, `{"card": "visa"}`)
	s.send(201, "a", key, pay, `{"card": "flaky"}`)
	if len(s.vendorKeys) != 2 || s.vendorKeys[0] != s.vendorKeys[1] {
		t.Errorf("the vendor got the keys %q", s.vendorKeys)
	}
	s.want(1, 1, 2)
}

func TestDeclinedCardIsFinalForItsKey(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	pay := s.place(key)
	s.send(402, "a", key, pay, `{"card": "declined"}`)
	s.send(402, "a", key, pay, `{"card": "declined"}`)
	s.want(1, 0, 1)
	s.send(201, "a", idempotency.NewKey(), pay, `{"card": "visa"}`)
	if len(s.vendorKeys) != 2 || s.vendorKeys[0] == s.vendorKeys[1] {
		t.Errorf("the vendor got the keys %q", s.vendorKeys)
	}
}

func TestRefusedRequestsHaveNoEffect(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	s.send(401, "unknown", key, "POST /orders", newOrder)
	s.send(400, "a", key, "POST /orders", `{"reference": "cart-17"}`)
	s.send(404, "b", key, s.place(key), `{"card": "visa"}`)
	if got := s.send(200, "b", "", "GET /orders?reference=cart-17", ""); got != "{\"items\":[]}\n" {
		t.Errorf("another tenant sees %s", got)
	}
	s.want(1, 0, 1)
}

func TestMetricsAreThoseOfTheContractAndTheAlerts(t *testing.T) {
	s, w := newShop(t), httptest.NewRecorder()
	s.place(idempotency.NewKey())
	promhttp.HandlerFor(s.metrics, promhttp.HandlerOpts{}).ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	types := regexp.MustCompile(`# TYPE .*`)
	if !slices.Equal(types.FindAllString(w.Body.String(), -1), types.FindAllString(string(must(os.ReadFile("metrics.txt"))), -1)) {
		t.Errorf("metrics.txt should be:\n%s", w.Body)
	}
	for _, match := range regexp.MustCompile(`(\w+)\{job=`).FindAllStringSubmatch(string(must(os.ReadFile("deploy/alerts.yaml"))), -1) {
		if !slices.Contains(strings.Fields(w.Body.String()), match[1]) {
			t.Errorf("an alert reads %s, which is not exported", match[1])
		}
	}
}

func TestLibraryMigrationsAreCurrent(t *testing.T) {
	var saved string
	for _, file := range must(filepath.Glob("db/*.sql")) {
		saved += string(must(os.ReadFile(file)))
	}
	for migration := range strings.SplitSeq(must(pavedroad.Migrations(pavedroad.Idempotency, pavedroad.Outbox)), "\n-- pavedroad ") {
		if !strings.Contains(saved, migration) {
			t.Errorf("db/ lacks a migration of the library:\n%s", migration)
		}
	}
}
