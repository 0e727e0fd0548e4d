package idempotency

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/meter"
)

type counts struct {
	requests, replays, mismatches, expired meter.Counter // by operation and client
	conflicts, takeovers, unknown          meter.Counter // by operation
	duplicates, uncompared, dropped        meter.Counter // by operation
	keyAges                                *meter.Histogram
	stuck                                  atomic.Pointer[[3]int64] // by age; nil until Run has counted
	queued                                 atomic.Int64
}

func newKeyAges() *meter.Histogram {
	const minute, hour = 60, 3600
	return meter.NewHistogram(1, 10, minute, 10*minute, hour, 6*hour, 24*hour, 72*hour, 168*hour)
}

// label names the operation in a metric. A path, which may hold ids, is left out.
func (op *operation[Tx]) label() string {
	switch {
	case op.name != "":
		return op.name
	case op.request.Pattern != "":
		return endpoint(op.request)
	}
	return op.request.Method
}

func (op *operation[Tx]) count(c *meter.Counter) { c.Add(1, op.label(), op.client) }

// countRequest takes what is wrong with the request's key.
func (op *operation[Tx]) countRequest(err error) {
	key := "valid"
	if errors.Is(err, errNoKey) {
		key = "missing"
	} else if err != nil {
		key = "malformed"
	}
	c, label := &op.m.counts, op.label()
	c.requests.Add(1, label, op.client, key)
	// An alert on an increase sees the first failure only in a series that was 0 before.
	c.mismatches.Add(0, label, op.client)
	c.unknown.Add(0, label)
	c.dropped.Add(0, label)
}

// Metrics are the totals of the standard's four metrics.
type Metrics struct {
	Replays               int64 // idempotency_replay_total
	FingerprintMismatches int64 // idempotency_fingerprint_mismatch_total
	StuckInProgress       int64 // idempotency_stuck_in_progress: of the whole table, as Run last counted
	UnknownOutcomes       int64 // ops_unknown_outcome_total: attempts that failed after a possible effect
}

// Metrics returns the current totals, without a query. [Middleware.Collect] has all metrics.
func (m *Middleware[Tx]) Metrics() Metrics {
	c, stuck := &m.counts, m.counts.stuckByAge()
	return Metrics{c.replays.Total(), c.mismatches.Total(), stuck[0] + stuck[1] + stuck[2], c.unknown.Total()}
}

func (c *counts) stuckByAge() (stuck [3]int64) {
	if counted := c.stuck.Load(); counted != nil {
		stuck = *counted
	}
	return stuck
}

// Collect implements [pavedroad.Source], without a query.
//
// The metrics, with their labels in braces, are:
//
//   - idempotency_requests_total{operation,client,key}: requests, whose key is valid, missing or
//     malformed.
//   - idempotency_replay_total{operation,client}: replays.
//   - idempotency_fingerprint_mismatch_total{operation,client}: keys reused for a different request.
//   - idempotency_expired_key_rejections_total{operation,client}: expired keys.
//   - idempotency_conflict_409_total{operation}: keys in progress.
//   - idempotency_takeover_total{operation}: operations resumed by a retry or by the resolver.
//   - idempotency_key_age_at_request_seconds: a histogram of the ages of UUIDv7 keys.
//   - idempotency_stuck_in_progress{age_bucket}: unfinished operations older than Options.StuckAfter,
//     aged minutes, hours or days.
//   - idempotency_queued_operations: operations that wait for a person.
//   - ops_unknown_outcome_total{operation}: attempts that ended in idempotency_outcome_unknown.
//   - idempotency_dropped_writes_total{operation}: refusals that rolled writes back after a recovery
//     point.
//   - dup_detector_suspected_duplicates_total{effect}: requests that succeeded again under another key
//     within ten minutes, in any replica.
//   - dup_detector_uncompared_total{effect}: successes that were not compared, because the table
//     idempotency_recent was out of reach.
//
// The gauges of stuck and queued operations need [Middleware.Run]. Every replica reports the whole
// table, so aggregate them with max.
func (m *Middleware[Tx]) Collect(context.Context) []pavedroad.Metric {
	c := &m.counts
	stuck := pavedroad.Metric{Name: "idempotency_stuck_in_progress", Help: "Operations that have been unfinished for too long, in the whole table.",
		Kind: pavedroad.Gauge, Labels: []string{"age_bucket"}}
	for i, n := range c.stuckByAge() {
		stuck.Series = append(stuck.Series, pavedroad.Series{Labels: []string{[]string{"minutes", "hours", "days"}[i]}, Value: float64(n)})
	}
	all := []pavedroad.Metric{
		c.requests.Metric("idempotency_requests_total", "Requests that need a key, by the state of the key.", "operation", "client", "key"),
		c.replays.Metric("idempotency_replay_total", "Requests answered with a stored response.", "operation", "client"),
		c.mismatches.Metric("idempotency_fingerprint_mismatch_total", "Requests refused because their key was used for a different request.", "operation", "client"),
		c.expired.Metric("idempotency_expired_key_rejections_total", "Requests refused because their key had expired.", "operation", "client"),
		c.conflicts.Metric("idempotency_conflict_409_total", "Requests refused because their key was in progress.", "operation"),
		c.takeovers.Metric("idempotency_takeover_total", "Operations resumed after their lease had ended.", "operation"),
		c.unknown.Metric("ops_unknown_outcome_total", "Attempts that failed after a possible effect.", "operation"),
		c.duplicates.Metric("dup_detector_suspected_duplicates_total", "Requests that succeeded again under another key within ten minutes.", "effect"),
		c.uncompared.Metric("dup_detector_uncompared_total", "Successful requests that could not be compared with earlier ones.", "effect"),
		c.keyAges.Metric("idempotency_key_age_at_request_seconds", "Age of a UUIDv7 key when its request arrives."),
		stuck,
		{Name: "idempotency_queued_operations", Help: "Stuck operations that wait for a person, in the whole table.",
			Kind: pavedroad.Gauge, Series: []pavedroad.Series{{Value: float64(c.queued.Load())}}},
	}
	if c.requests.Total() > 0 { // services compare the metrics of a new process with a stored list
		all = append(all, c.dropped.Metric("idempotency_dropped_writes_total", "Refusals that rolled writes back after a recovery point.", "operation"))
	}
	return all
}
