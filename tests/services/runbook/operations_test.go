package runbook

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"regexp"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/pavedroadprom"
)

const vendorError = "the vendor does not answer"

// payments starts a service that calls a vendor after a recovery point, as orders does. In orders,
// an operation is queued only after 120 leases, and a short lease would fail under load.
func (w *world) payments(stuckAfter time.Duration) (url string, vendorUp *atomic.Bool) {
	w.env["DATABASE_URL"] = w.server.Database(w)
	pool, err := pgxpool.New(w.Context(), w.env["DATABASE_URL"])
	check(w.T, err)
	w.Cleanup(pool.Close)
	db, mux, metrics, vendorUp := pavedroad.FromPGX(pool), http.NewServeMux(), prometheus.NewRegistry(), new(atomic.Bool)
	check(w.T, pavedroad.Migrate(w.Context(), db, pavedroad.Idempotency))
	keys := idempotency.New(db, idempotency.Options{Tenant: func(*http.Request) string { return "shop" }, Routes: mux,
		StuckAfter: stuckAfter, MaxAttempts: 1, Logger: slog.New(slog.DiscardHandler)})
	metrics.MustRegister(pavedroadprom.NewCollector(keys))
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.Handle("POST /payments", keys.Handle("pay-order", func(response http.ResponseWriter, r *http.Request) error {
		if err := keys.Checkpoint(r.Context(), "reserved", "order 1"); err != nil {
			return err
		} else if !vendorUp.Load() {
			return errors.New(vendorError)
		}
		response.WriteHeader(http.StatusCreated)
		return nil
	}))
	mux.Handle("POST /payments/declined", keys.Handle("payout", func(response http.ResponseWriter, r *http.Request) error {
		if err := keys.Checkpoint(r.Context(), "debited", nil); err != nil {
			return err
		}
		tx, err := keys.Tx(r.Context())
		if err == nil {
			_, err = tx.Exec(r.Context(), `INSERT INTO refunds DEFAULT VALUES`)
		}
		response.WriteHeader(http.StatusPaymentRequired)
		return err
	}))
	server, stopped := httptest.NewServer(mux), make(chan error)
	go func(ctx context.Context) { stopped <- keys.Run(ctx) }(w.Context())
	w.Cleanup(func() {
		server.Close()
		check(w.T, <-stopped)
	})
	w.env["SERVICE"] = server.URL
	return server.URL + "/payments", vendorUp
}

func stuckOperations(w *world) {
	url, vendorUp := w.payments(100 * time.Millisecond)
	for _, remedy := range []struct {
		words  string
		status int
	}{{"operations retry", 201}, {"operations settle", 402}} {
		w.env["KEY"] = idempotency.NewKey()
		vendorUp.Store(false)
		w.post(url, w.env["KEY"], "{}", 503)
		w.awaitAlerts(true)
		w.run(w.step("operations ls"), 0, w.env["KEY"], "queued", vendorError)
		vendorUp.Store(true)
		w.run(w.step(remedy.words), 0)
		w.awaitAlerts(false)
		w.post(url, w.env["KEY"], "{}", remedy.status)
	}
}

func droppedWrites(w *world) {
	url, _ := w.payments(time.Hour)
	w.sql(`CREATE TABLE refunds ()`)
	w.awaitAlerts(false)
	key := idempotency.NewKey()
	w.post(url+"/declined", key, "{}", 402)
	w.awaitAlerts(true)
	w.run(w.step("psql"), 0, key, "debited")
}

func unknownOutcomes(w *world) {
	url, vendorUp := w.payments(time.Hour)
	key := idempotency.NewKey()
	for range 11 {
		w.post(url, key, "{}", 503)
	}
	w.awaitAlerts(true)
	w.run(w.step("operations ls"), 0, key, vendorError)
	counter := regexp.MustCompile(`(?m)^ops_unknown_outcome_total.*`)
	before := counter.FindString(w.get("/metrics"))
	vendorUp.Store(true)
	w.post(url, key, "{}", 201)
	w.run(w.step("operations ls"), 0, "no operations")
	if after := counter.FindString(w.get("/metrics")); after != before {
		w.Errorf("%s has risen to %s", before, after)
	}
}

// No command ends these alerts, so the command must name the client.
func misusedKeys(w *world) {
	w.ledger()
	w.awaitAlerts(false)
	url, key := w.env["SERVICE"]+"/accounts", idempotency.NewKey()
	for range 12 {
		w.post(url, key, `{"currency":"USD","kind":"USER"}`, 201)
	}
	w.post(url, key, `{"currency":"EUR","kind":"USER"}`, 422)
	w.awaitAlerts(true)
	w.run(w.step("curl"), 0, `mismatch_total{client="shop",operation="open-account"} 1`, `replay_total{client="shop",operation="open-account"} 11`)
}

// The ratio decides: the same replays among more requests are no alert.
func manyReplays(w *world) {
	const account = `{"currency":"USD","kind":"USER"}`
	w.ledger()
	url, key := w.env["SERVICE"]+"/accounts", idempotency.NewKey()
	for range 11 {
		w.post(url, key, account, 201)
	}
	w.awaitAlerts(false)
	w.post(url, key, account, 201)
	w.awaitAlerts(true)
	w.run(w.step("curl"), 0, `replay_total{client="shop",operation="open-account"} 11`, `requests_total{client="shop",key="valid",operation="open-account"} 14`) // two requests opened the ledger's first accounts
	for range 100 {
		w.post(url, idempotency.NewKey(), account, 201)
	}
	w.awaitAlerts(false)
}
