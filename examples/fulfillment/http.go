package main

import (
	"context"
	"database/sql"
	"log/slog"
	"net/http"
	"os"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/pavedroadprom"
)

// routes are for the internal network. Only the admin API changes data, and it alone needs a token.
func routes(db *sql.DB, consumer *inbox.Consumer[*sql.Tx], kafka *franz.Metrics) http.Handler {
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(pavedroadprom.NewCollector(consumer, kafka))

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	admin := inbox.Admin(operators(os.Getenv("ADMIN_TOKENS")), consumer)
	mux.Handle("GET /v1/admin/dead-letters", admin)
	mux.Handle("/v1/admin/dead-letters/", admin)
	mux.HandleFunc("GET /shipments", func(w http.ResponseWriter, r *http.Request) {
		var body []byte
		err := db.QueryRowContext(r.Context(), `SELECT json_build_object('items', coalesce(json_agg(s ORDER BY shipment_id), '[]'))
			FROM shipments s WHERE order_id = $1`, r.URL.Query().Get("order_id")).Scan(&body)
		if err != nil {
			slog.Error("listing shipments", "error", err)
			http.Error(w, "internal error", http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.Write(body)
	})
	return mux
}

// serve answers requests until ctx ends, and then gives those in progress ten seconds.
func serve(ctx context.Context, address string, h http.Handler) error {
	server := &http.Server{Addr: address, Handler: h, ReadTimeout: 10 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		return server.Shutdown(ctx)
	}
}
