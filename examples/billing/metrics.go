package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/pavedroad/inbox"
)

// registerDeadLetters counts at each scrape. Without the database, the scrape fails.
func (s *service) registerDeadLetters(ctx context.Context, metrics prometheus.Registerer) {
	desc := prometheus.NewDesc("inbox_dead_letters", "Events that were received and not applied.", []string{"status"}, nil)
	metrics.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		counts, err := s.consumer.Count(ctx)
		if err != nil {
			out <- prometheus.NewInvalidMetric(desc, err)
			return
		}
		for _, status := range []inbox.Status{inbox.Dead, inbox.Gap, inbox.Parked, inbox.Stale, inbox.Malformed} {
			out <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(counts[status]), string(status))
		}
	}))
}

// reconcileEvery exports the result of a reconciliation at each interval, until ctx ends.
func (s *service) reconcileEvery(ctx context.Context, interval time.Duration, metrics prometheus.Registerer) error {
	differing := prometheus.NewGauge(prometheus.GaugeOpts{Name: "billing_reconciliation_differences", Help: "Accounts that differ from the ledger."})
	finished := prometheus.NewGauge(prometheus.GaugeOpts{Name: "billing_reconciliation_timestamp_seconds", Help: "When the last reconciliation finished."})
	metrics.MustRegister(differing, finished)
	for {
		if differences, err := reconcile(ctx, s.pool, s.ledger); err != nil {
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
