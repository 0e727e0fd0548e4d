// Package idempotencyprom exports the metrics of an idempotency.Middleware to Prometheus:
//
//	prometheus.MustRegister(idempotencyprom.NewCollector(m.Metrics))
//
// It is a package of its own so that other services do not link the Prometheus client.
package idempotencyprom

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

// NewCollector returns the standard's four metrics. Pass it a middleware's Metrics method.
// Package pavedroadprom exports these with labels, and others; register one of the two.
func NewCollector(metrics func() idempotency.Metrics) prometheus.Collector {
	all := []prometheus.Collector{
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "idempotency_replay_total", Help: "Requests answered with a stored response.",
		}, func() float64 { return float64(metrics().Replays) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "idempotency_fingerprint_mismatch_total", Help: "Requests refused because their key was used for a different request.",
		}, func() float64 { return float64(metrics().FingerprintMismatches) }),
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name: "idempotency_stuck_in_progress", Help: "Operations that have been unfinished for too long, in the whole table.",
		}, func() float64 { return float64(metrics().StuckInProgress) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{
			Name: "ops_unknown_outcome_total", Help: "Attempts that failed after a possible effect.",
		}, func() float64 { return float64(metrics().UnknownOutcomes) }),
	}
	return prometheus.CollectorFunc(func(out chan<- prometheus.Metric) {
		for _, c := range all {
			c.Collect(out)
		}
	})
}
