package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	runInterval = time.Minute
	pruneBatch  = 5000
)

// Run does the consumer's maintenance, at once and then each minute, until ctx ends; it then
// returns nil. It deletes the event ids and the discarded dead letters that are older than
// Options.Retention, and finishes replays that were interrupted. Errors go to the logger.
// Every instance may call Run.
func (c *Consumer[Tx]) Run(ctx context.Context) error {
	for {
		if err := errors.Join(c.prune(ctx), c.resume(ctx)); err != nil && ctx.Err() == nil {
			c.log.Error("inbox: maintenance failed", "error", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(runInterval):
		}
	}
}

func (c *Consumer[Tx]) prune(ctx context.Context) error {
	for _, statement := range []string{
		`DELETE FROM inbox WHERE consumer = $1 AND event_id = ANY (ARRAY(
			SELECT event_id FROM inbox WHERE consumer = $1 AND received_at < now() - make_interval(secs => $2)
			LIMIT $3 FOR UPDATE SKIP LOCKED))`,
		`DELETE FROM inbox_dead_letters WHERE dead_letter_id = ANY (ARRAY(
			SELECT dead_letter_id FROM inbox_dead_letters
			WHERE consumer = $1 AND status = 'discarded' AND updated_at < now() - make_interval(secs => $2)
			LIMIT $3 FOR UPDATE SKIP LOCKED))`,
	} {
		for deleted := int64(pruneBatch); deleted == pruneBatch; {
			var err error
			if deleted, err = c.db.Pool().Exec(ctx, statement, c.options.Name, c.options.Retention.Seconds(), pruneBatch); err != nil {
				return err
			}
		}
	}
	return nil
}

// resume drains the queues whose first event waits for nothing.
func (c *Consumer[Tx]) resume(ctx context.Context) error {
	var ready []aggregate
	err := c.db.Pool().Query(ctx, func(row driver.Row) error {
		var a aggregate
		err := row.Scan(&a.kind, &a.id)
		ready = append(ready, a)
		return err
	}, `SELECT aggregate_type, aggregate_id FROM (
			SELECT DISTINCT ON (aggregate_type, aggregate_id) aggregate_type, aggregate_id, writer_epoch, aggregate_version, status
			FROM inbox_dead_letters WHERE consumer = $1 AND status IN ('dead', 'gap', 'parked')
			ORDER BY aggregate_type, aggregate_id, writer_epoch, aggregate_version, dead_letter_id) head
		JOIN inbox_aggregates mark USING (aggregate_type, aggregate_id)
		WHERE mark.consumer = $1 AND (status = 'parked' OR status = 'gap' AND ($2 OR head.aggregate_version - 1 <= mark.aggregate_version OR $3 AND mark.aggregate_version = 0))`,
		c.options.Name, c.options.Order != Consecutive, c.options.MidStream)
	if err != nil {
		return err
	}
	var first error
	for _, a := range ready {
		if err := c.drain(ctx, a); first == nil {
			first = err
		}
	}
	return first
}
