package main

import (
	"context"
	"database/sql"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/evctl/evctl/pavedroad/inbox"
)

// routes only read, and have no authentication: they are for the internal network.
func routes(db *sql.DB, consumer *inbox.Consumer[*sql.Tx]) http.Handler {
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(deadLetterGauge(consumer))

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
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

// deadLetterGauge fails the scrape if the database does not answer.
func deadLetterGauge(consumer *inbox.Consumer[*sql.Tx]) prometheus.Collector {
	gauge := prometheus.NewDesc("inbox_dead_letters", "Events that were received and not applied.", []string{"status"}, nil)
	return prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		defer cancel()
		counts, err := consumer.Count(ctx)
		if err != nil {
			out <- prometheus.NewInvalidMetric(gauge, err)
			return
		}
		for _, status := range []inbox.Status{inbox.Dead, inbox.Gap, inbox.Parked, inbox.Stale, inbox.Malformed} {
			out <- prometheus.MustNewConstMetric(gauge, prometheus.GaugeValue, float64(counts[status]), string(status))
		}
	})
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
