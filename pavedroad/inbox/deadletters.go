package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A Status says why a record is not applied.
type Status string

// The statuses. Dead and Gap park the later events of their aggregate.
const (
	Dead      Status = "dead"      // the event is invalid, or the handler failed permanently
	Gap       Status = "gap"       // an earlier version is missing; applied when that one arrives
	Parked    Status = "parked"    // waits behind an earlier event; applied after that one
	Stale     Status = "stale"     // another event has taken its version, or its epoch has ended
	Malformed Status = "malformed" // names no aggregate and version

	discarded Status = "discarded" // kept so that a redelivery is recognised
)

// The errors of Replay, Force and Discard, other than those of the database and the handler.
var (
	ErrNotFound   = errors.New("no such dead letter")
	ErrNotApplied = errors.New("the event is not applied")
)

// A DeadLetter is a record that was received and not applied.
type DeadLetter struct {
	ID               int64     `json:"dead_letter_id"`
	Consumer         string    `json:"consumer"`
	EventID          string    `json:"event_id"`
	AggregateType    string    `json:"aggregate_type"`
	AggregateID      string    `json:"aggregate_id"`
	AggregateVersion int64     `json:"aggregate_version"`
	WriterEpoch      int64     `json:"writer_epoch"`
	Status           Status    `json:"status"`
	Reason           string    `json:"reason"`
	ParkedBehindIt   int       `json:"parked_behind_it"` // with status Dead or Gap
	FirstSeen        time.Time `json:"first_seen"`
	Record           []byte    `json:"-"` // as delivered
}

// DeadLetters returns up to limit dead letters with an ID above after, in order of ID.
func (c *Consumer[Tx]) DeadLetters(ctx context.Context, after int64, limit int) ([]DeadLetter, error) {
	list := []DeadLetter{}
	err := c.db.Pool().Query(ctx, func(row driver.Row) error {
		d := DeadLetter{Consumer: c.options.Name}
		err := row.Scan(&d.ID, &d.EventID, &d.AggregateType, &d.AggregateID, &d.AggregateVersion, &d.WriterEpoch,
			(*string)(&d.Status), &d.Reason, &d.FirstSeen, &d.Record, &d.ParkedBehindIt)
		list = append(list, d)
		return err
	}, `SELECT dead_letter_id, coalesce(event_id::text, ''), aggregate_type, aggregate_id, aggregate_version, writer_epoch,
			status, reason, first_seen, record,
			(SELECT count(*) FROM inbox_dead_letters p
			WHERE d.status IN ('dead', 'gap') AND p.status IN ('dead', 'gap', 'parked')
				AND (p.consumer, p.aggregate_type, p.aggregate_id) = (d.consumer, d.aggregate_type, d.aggregate_id)
				AND (p.writer_epoch, p.aggregate_version, p.dead_letter_id) > (d.writer_epoch, d.aggregate_version, d.dead_letter_id))
		FROM inbox_dead_letters d WHERE consumer = $1 AND dead_letter_id > $2 AND status <> 'discarded'
		ORDER BY dead_letter_id LIMIT $3`, c.options.Name, after, limit)
	if err != nil {
		return nil, fmt.Errorf("inbox: listing dead letters: %w", err)
	}
	return list, nil
}

// Count returns the number of dead letters of each status, for a gauge to alert on.
func (c *Consumer[Tx]) Count(ctx context.Context) (map[Status]int, error) {
	counts := map[Status]int{Dead: 0, Gap: 0, Parked: 0, Stale: 0, Malformed: 0}
	err := c.db.Pool().Query(ctx, func(row driver.Row) error {
		var status string
		var n int
		err := row.Scan(&status, &n)
		counts[Status(status)] = n
		return err
	}, `SELECT status, count(*) FROM inbox_dead_letters WHERE consumer = $1 AND status <> 'discarded' GROUP BY status`, c.options.Name)
	if err != nil {
		return nil, fmt.Errorf("inbox: counting dead letters: %w", err)
	}
	return counts, nil
}

// Replay hands a dead letter to the handler again, and then the events parked behind it, in
// order and each in its own transaction. It never breaks the order. The error matches
// [ErrNotApplied] if this dead letter remains; a parked event that fails becomes the next one.
func (c *Consumer[Tx]) Replay(ctx context.Context, id int64) error {
	err := c.resolve(ctx, id, func(s *step[Tx], r *record) error {
		if r.status != Dead {
			return nil
		}
		return s.store(ctx, r, Parked, "a replay is in progress")
	})
	if err != nil {
		return err
	}
	var status, reason string
	err = driver.QueryRow(ctx, c.db.Pool(), []any{&status, &reason}, `SELECT status, reason FROM inbox_dead_letters WHERE dead_letter_id = $1`, id)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	if err == nil {
		err = fmt.Errorf("%w: %s: %s", ErrNotApplied, status, reason)
	}
	return fmt.Errorf("inbox: dead letter %d: %w", id, err)
}

// Force applies a dead letter out of order, and then the events parked behind it. It accepts
// a Gap that will never be filled, or gives a Stale event its effect after all. The error
// matches [ErrNotApplied] for any other status, and if the handler fails permanently.
func (c *Consumer[Tx]) Force(ctx context.Context, id int64) error {
	return c.resolve(ctx, id, func(s *step[Tx], r *record) error {
		switch {
		case r.status != Gap && r.status != Stale:
			return fmt.Errorf("%w: its status is %s, want gap or stale", ErrNotApplied, r.status)
		case s.hasFailed(r):
			return fmt.Errorf("%w: %w", ErrNotApplied, s.failure)
		}
		s.warn(r, "inbox: an event was forced", "status", string(r.status))
		return s.apply(ctx, r)
	})
}

// Discard gives up a dead letter, and applies the events parked behind it. A Dead event's
// version counts as applied, unless a corrected event with that version is parked.
func (c *Consumer[Tx]) Discard(ctx context.Context, id int64) error {
	return c.resolve(ctx, id, func(s *step[Tx], r *record) error {
		if err := s.store(ctx, r, discarded, "discarded with status "+string(r.status)); err != nil || r.status != Dead {
			return err
		}
		_, err := load(ctx, s.q, inQueue+` AND (writer_epoch, aggregate_version) <= ($4, $5) LIMIT 1`, c.options.Name, r.kind, r.id, r.epoch, r.version)
		if errors.Is(err, sql.ErrNoRows) {
			return s.advance(ctx, r)
		}
		return err
	})
}

// resolve changes a dead letter under the lock of its aggregate, and drains the aggregate.
func (c *Consumer[Tx]) resolve(ctx context.Context, id int64, change func(*step[Tx], *record) error) error {
	find := func(q driver.Querier) (*record, error) {
		r, err := load(ctx, q, `consumer = $1 AND dead_letter_id = $2 AND status <> 'discarded'`, c.options.Name, id)
		if errors.Is(err, sql.ErrNoRows) {
			err = ErrNotFound
		}
		return r, err
	}
	r, err := find(c.db.Pool())
	if err == nil {
		err = c.locked(ctx, r.aggregate, func(s *step[Tx]) error {
			current, err := find(s.q)
			if err != nil {
				return err
			}
			return change(s, current)
		})
	}
	if err == nil {
		err = c.drain(ctx, r.aggregate)
	}
	if err != nil {
		return fmt.Errorf("inbox: dead letter %d: %w", id, err)
	}
	return nil
}
