package inbox

import (
	"context"
	"errors"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// isAside holds while the record that failed is still queued. A retry may then hold the aggregate's lock for long.
const isAside = `EXISTS (SELECT FROM inbox_retries r JOIN inbox_dead_letters d USING (consumer, digest)
	WHERE consumer = $1 AND r.aggregate_type = $2 AND r.aggregate_id = $3 AND next_attempt_at IS NOT NULL AND status = 'parked')`

// errAside ends the step of a delivery before it waits for the lock of an aggregate that has stepped aside.
var errAside = errors.New("the aggregate has stepped aside")

// deliver takes a record from the topic, and reports whether the caller must drain its aggregate.
func (c *Consumer[Tx]) deliver(ctx context.Context, r *record) (queued bool, err error) {
	for {
		err = c.locked(ctx, r.aggregate, delivery, func(ctx context.Context, s *step[Tx]) (err error) {
			queued, err = s.receive(ctx, r)
			return err
		})
		if !errors.Is(err, errAside) {
			return queued, err
		}
		if parked, err := c.parkAside(ctx, r); parked || err != nil {
			return false, err
		}
	}
}

// parkAside queues a record without the aggregate's lock, unless the aggregate has come back.
// It writes the row of inbox_retries, so that clearTrouble sees the record or has a conflict.
func (c *Consumer[Tx]) parkAside(ctx context.Context, r *record) (parked bool, err error) {
	s := &step[Tx]{Consumer: c, aggregate: r.aggregate, unlocked: true}
	err = c.own(ctx, func(in session[Tx]) error {
		s.session = in
		n, err := s.q.Exec(ctx, `UPDATE inbox_retries SET attempts = attempts`+ofAggregate+` AND next_attempt_at IS NOT NULL`, c.options.Name, r.kind, r.id)
		if parked = n > 0; parked && err == nil {
			err = driver.QueryRow(ctx, s.q, []any{&s.mark.epoch, &s.mark.version, &s.firstSeen},
				`SELECT writer_epoch, aggregate_version, first_seen FROM inbox_aggregates`+ofAggregate, c.options.Name, r.kind, r.id)
		}
		if parked && err == nil {
			_, err = s.receive(ctx, r)
		}
		return err
	})
	if err == nil {
		s.report()
	}
	return parked, err
}

// An asideAggregate has stepped aside.
type asideAggregate struct {
	aggregate
	wait         time.Duration // until the next attempt
	failed, head []byte        // the digests of the record that failed, and of the first in the queue, if any
}

func (c *Consumer[Tx]) listAside(ctx context.Context, q driver.Querier) (list []asideAggregate, err error) {
	err = q.Query(ctx, func(row driver.Row) error {
		var a asideAggregate
		var seconds float64
		err := row.Scan(&a.kind, &a.id, &seconds, &a.failed, &a.head)
		a.wait = time.Duration(seconds * float64(time.Second))
		list = append(list, a)
		return err
	}, `SELECT aggregate_type, aggregate_id, extract(epoch FROM next_attempt_at - clock_timestamp())::float8, digest,
			(SELECT digest FROM inbox_dead_letters WHERE consumer = $1 AND aggregate_type = r.aggregate_type AND aggregate_id = r.aggregate_id
				AND status IN ('dead', 'gap', 'parked')`+c.firstInOrder()+`)
		FROM inbox_retries r WHERE consumer = $1 AND next_attempt_at IS NOT NULL ORDER BY next_attempt_at`, c.options.Name)
	return list, err
}

// mustWait reports whether the head of a queue is left to a later step, or to another Consumer.
func (s *step[Tx]) mustWait(r *record) bool {
	switch t := s.trouble; {
	case !t.aside:
		return false
	case t.of(r) && s.skips(r): // the record waits for a handler that reads its type
		return true
	case s.by == operator:
		return false
	case t.of(r) && (s.by == delivery || !t.due):
		return true
	}
	return !s.held.has(r.digest[:]) && !s.trouble.abandoned
}
