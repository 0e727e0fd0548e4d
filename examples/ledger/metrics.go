package main

import (
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// registerGauges reads the state of publishing from the database at each scrape, so the
// values are right while the relay or Debezium is down. A failed query gives NaN.
func (s *service) registerGauges(ctx context.Context, metrics prometheus.Registerer) {
	gauge := func(name, help string, read func(context.Context) (float64, error)) {
		metrics.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, func() float64 {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			value, err := read(ctx)
			if err != nil {
				return math.NaN()
			}
			return value
		}))
	}
	gauge("outbox_oldest_unpublished_age_seconds", "With the relay: the age of the oldest event in the outbox.", func(ctx context.Context) (float64, error) {
		status, err := s.outbox.Status(ctx)
		return status.OldestAge.Seconds(), err
	})
	gauge("cdc_slot_lag_bytes", "With Debezium: the write-ahead log that its slot has not confirmed.", func(ctx context.Context) (lag float64, err error) {
		// A lost slot counts as missing, however small its lag.
		err = s.pool.QueryRow(ctx, `SELECT pg_current_wal_lsn() - confirmed_flush_lsn FROM pg_replication_slots
			WHERE slot_name = 'ledger_outbox' AND wal_status <> 'lost'`).Scan(&lag)
		return lag, err
	})
}
