package inbox

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	runInterval = time.Minute
	pruneBatch  = 5000
)

// Run retries the events that are stored for a later attempt, until ctx ends; it then returns nil. At once
// and then each minute, it deletes the event ids and the discarded dead letters that are older than
// Options.Retention, and finishes replays that were interrupted. Errors go to the logger.
// Every instance may call Run.
//
// Run never deletes versions, open dead letters, or the event ids that open dead letters have.
func (c *Consumer[Tx]) Run(ctx context.Context) error {
	c.held.ofRun.Store(new(context.WithoutCancel(ctx)))
	c.retrier.addRuns(1)
	defer c.retrier.addRuns(-1)
	var retries sync.WaitGroup
	defer retries.Wait()
	retries.Go(func() { c.retryLoop(ctx, func(bool) bool { return false }) })
	for ; ctx.Err() == nil; sleep.For(ctx, runInterval) {
		if err := errors.Join(c.prune(ctx), c.resume(ctx)); err != nil && ctx.Err() == nil {
			c.log.Error("inbox: maintenance failed", "error", err)
		}
	}
	return nil
}

// prune deletes the oldest ids first, so that the oldest one left tells which are gone. An id that
// an open dead letter has is renewed instead: without it, a discard would quarantine the applied event.
func (c *Consumer[Tx]) prune(ctx context.Context) error {
	for _, statement := range []string{
		`WITH expired AS (SELECT event_id FROM inbox WHERE consumer = $1 AND received_at < now() - make_interval(secs => $2)
				ORDER BY received_at LIMIT $3 FOR UPDATE SKIP LOCKED),
			renewed AS (UPDATE inbox SET received_at = now() WHERE consumer = $1 AND event_id = ANY (ARRAY(
				SELECT event_id FROM expired INTERSECT SELECT event_id FROM inbox_dead_letters WHERE consumer = $1 AND status <> 'discarded'))
				RETURNING event_id)
		DELETE FROM inbox WHERE consumer = $1 AND event_id = ANY (ARRAY(SELECT event_id FROM expired EXCEPT SELECT event_id FROM renewed))`,
		`DELETE FROM inbox_dead_letters WHERE dead_letter_id = ANY (ARRAY(
			SELECT dead_letter_id FROM inbox_dead_letters
			WHERE consumer = $1 AND status = 'discarded' AND updated_at < now() - make_interval(secs => $2)
			LIMIT $3 FOR UPDATE SKIP LOCKED))`,
	} {
		for deleted := int64(pruneBatch); deleted > pruneBatch/2; { // a full batch may have renewed some ids
			err := c.own(ctx, func(s session[Tx]) (err error) {
				deleted, err = s.q.Exec(ctx, statement, c.options.Name, c.options.Retention.Seconds(), pruneBatch)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// resume drains the queues whose first event waits for nothing.
func (c *Consumer[Tx]) resume(ctx context.Context) error {
	var ready []aggregate
	err := c.query(ctx, func(row driver.Row) error {
		var a aggregate
		err := row.Scan(&a.kind, &a.id)
		ready = append(ready, a)
		return err
	}, `SELECT aggregate_type, aggregate_id FROM (
			SELECT DISTINCT ON (aggregate_type, aggregate_id) aggregate_type, aggregate_id, writer_epoch, aggregate_version, shown
			FROM letters WHERE status IN ('dead', 'gap', 'parked')
			ORDER BY aggregate_type, aggregate_id, `+c.queueOrder()+`) head
		JOIN inbox_aggregates mark USING (aggregate_type, aggregate_id)
		WHERE mark.consumer = $1 AND (shown = 'parked' OR shown = 'gap' AND ($2 OR head.aggregate_version - 1 <= mark.aggregate_version OR $3 AND mark.aggregate_version = 0))`,
		c.options.Name, c.options.Order != Consecutive, c.options.MidStream)
	if err != nil {
		return err
	}
	var first error
	for _, a := range ready {
		if err := exceptAside(c.drain(ctx, a, schedule, false)); first == nil {
			first = err
		}
	}
	return first
}
