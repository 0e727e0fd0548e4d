package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// reconcileEvery exports the result of a reconciliation at each interval, until ctx ends.
func (s *service) reconcileEvery(ctx context.Context, interval, grace time.Duration, metrics prometheus.Registerer) error {
	differing := prometheus.NewGauge(prometheus.GaugeOpts{Name: "billing_reconciliation_differences", Help: "Accounts that differ from the ledger."})
	finished := prometheus.NewGauge(prometheus.GaugeOpts{Name: "billing_reconciliation_timestamp_seconds", Help: "When the last reconciliation finished."})
	metrics.MustRegister(differing, finished)
	for {
		if differences, err := s.reconcile(ctx, grace); err != nil {
			slog.ErrorContext(ctx, "reconciliation failed", "error", err)
		} else {
			differing.Set(float64(len(differences)))
			finished.SetToCurrentTime()
		}
		select {
		case <-time.After(interval):
		case <-ctx.Done():
			return nil
		}
	}
}
