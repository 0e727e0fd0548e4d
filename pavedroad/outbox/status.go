package outbox

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/meter"
)

// A Status describes the events that no relay has published yet.
type Status struct {
	// OldestAge is the age of the oldest event, dead letters included, or 0 if there is none.
	OldestAge time.Duration
	// DeadLetters counts the events that were rejected or failed too often, and those that wait for them.
	DeadLetters int64
	// Retrying counts the parked aggregates that have attempts left.
	Retrying int64
}

const (
	selectStatus = `SELECT coalesce(extract(epoch FROM clock_timestamp() - least(
		(SELECT created_at FROM outbox ORDER BY seq LIMIT 1), min(created_at))), 0)::float8, `
	countLetters = `count(*), 0 FROM outbox_dead_letters`
	// Only a dead letter has a reason.
	countLettersAndRetries = `coalesce(sum(events) FILTER (WHERE dead), 0)::bigint, count(*) FILTER (WHERE NOT dead) FROM (
		SELECT min(created_at) AS created_at, count(*) AS events, count(reason) > 0 AS dead
		FROM outbox_dead_letters GROUP BY aggregatetype, aggregateid) aggregates`
)

// Status reads the status from the database, so it is correct while no relay runs.
// It does not describe change data capture, which leaves published rows in the table.
func (o *Outbox[Tx]) Status(ctx context.Context) (Status, error) { return o.own.status(ctx) }

func (db database) status(ctx context.Context) (status Status, err error) {
	err = db.transact(ctx, func(_ context.Context, s session) (err error) {
		counts := countLetters
		if s.migrated {
			counts = countLettersAndRetries
		}
		status, err = statusOf(ctx, s, counts)
		return err
	})
	if err != nil {
		return Status{}, fmt.Errorf("outbox: reading the status: %w", err)
	}
	return status, nil
}

func statusOf(ctx context.Context, q driver.Querier, counts string) (status Status, err error) {
	var seconds float64
	err = driver.QueryRow(ctx, q, []any{&seconds, &status.DeadLetters, &status.Retrying}, selectStatus+counts)
	status.OldestAge = time.Duration(seconds * float64(time.Second))
	return status, err
}

// Collect implements [pavedroad.Source] with the gauges of [Outbox.Status]. They are +Inf if the
// database does not answer, so that an unknown age raises the alert.
//
// The gauges are:
//
//   - outbox_oldest_unpublished_age_seconds, which includes dead letters.
//   - outbox_retrying_aggregates: aggregates whose first event is retried later.
//   - outbox_dead_letters: dead letters, and the events parked behind them.
func (o *Outbox[Tx]) Collect(ctx context.Context) []pavedroad.Metric { return o.own.gauges(ctx) }

// Collect implements [pavedroad.Source] with the gauges of [Outbox.Collect], and the relay's counters.
//
// outbox_published_total counts acknowledged events. outbox_publish_errors_total counts failed and
// rejected attempts, by topic.
func (r *Relay) Collect(ctx context.Context) []pavedroad.Metric {
	return append(r.db.gauges(ctx),
		r.published.Metric("outbox_published_total", "Events that the broker has acknowledged."),
		r.refused.Metric("outbox_publish_errors_total", "Attempts that failed or were rejected.", "topic"))
}

func (db database) gauges(ctx context.Context) []pavedroad.Metric {
	s, err := db.status(ctx)
	gauge := func(name, help string, value float64) pavedroad.Metric {
		if err != nil {
			value = math.Inf(1)
		}
		return meter.Gauge(name, help, value)
	}
	return []pavedroad.Metric{
		gauge("outbox_oldest_unpublished_age_seconds", "The age of the oldest event that no relay has published.", s.OldestAge.Seconds()),
		gauge("outbox_dead_letters", "Dead letters, and the events that wait for them.", float64(s.DeadLetters)),
		gauge("outbox_retrying_aggregates", "Aggregates whose next event has failed and is retried.", float64(s.Retrying)),
	}
}
