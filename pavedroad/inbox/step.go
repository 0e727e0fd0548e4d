package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/tracing"
)

// inQueue selects the dead letters of an aggregate that later events wait for. It matches
// the index inbox_dead_letters_in_order.
const inQueue = `consumer = $1 AND aggregate_type = $2 AND aggregate_id = $3 AND status IN ('dead', 'gap', 'parked')`

// A step is one transaction that holds the lock of an aggregate, and applies at most one event.
type step[Tx any] struct {
	*Consumer[Tx]
	tx        Tx
	q         driver.Querier
	mark      position  // of the last event applied
	firstSeen time.Time // of the aggregate
	attempted *record   // the record that this step tried to apply
	failed    *record   // the record that the previous attempt could not apply
	failure   error     // and why
	committed []func()  // log entries, true only after the commit
}

// locked runs do in a step. If applying a record fails permanently, be it at COMMIT, the
// step is rolled back and runs again, and then stores that record as a dead letter.
func (c *Consumer[Tx]) locked(ctx context.Context, a aggregate, do func(*step[Tx]) error) error {
	s := &step[Tx]{Consumer: c}
	for {
		err := c.db.Transact(ctx, func(tx Tx, q driver.Querier) error {
			s.tx, s.q = tx, q
			err := driver.QueryRow(ctx, q, []any{&s.mark.epoch, &s.mark.version, &s.firstSeen}, `
				INSERT INTO inbox_aggregates AS a (consumer, aggregate_type, aggregate_id) VALUES ($1, $2, $3)
				ON CONFLICT (consumer, aggregate_type, aggregate_id) DO UPDATE SET writer_epoch = a.writer_epoch
				RETURNING writer_epoch, aggregate_version, first_seen`, c.options.Name, a.kind, a.id)
			if err != nil {
				return err
			}
			return do(s)
		})
		if err == nil {
			for _, log := range s.committed {
				log()
			}
			return nil
		}
		if s.attempted == nil || ctx.Err() != nil || !isPermanent(err) {
			return err
		}
		s = &step[Tx]{Consumer: c, failed: s.attempted, failure: err}
	}
}

// receive takes a record from the topic, and reports whether its aggregate has a queue.
// A duplicate reports the queue too: its first delivery may have ended before draining it.
func (s *step[Tx]) receive(ctx context.Context, r *record) (queued bool, err error) {
	var seen bool
	err = driver.QueryRow(ctx, s.q, []any{&queued, &seen}, `
		SELECT EXISTS (SELECT FROM inbox_dead_letters WHERE `+inQueue+`),
			EXISTS (SELECT FROM inbox WHERE consumer = $1 AND event_id = NULLIF($4, '')::uuid)
			OR EXISTS (SELECT FROM inbox_dead_letters WHERE consumer = $1 AND digest = $5)`,
		s.options.Name, r.kind, r.id, r.eventID, r.digest[:])
	switch {
	case err != nil || seen:
		return queued, err
	case queued:
		return true, s.store(ctx, r, Parked, "an earlier event of the aggregate is not applied")
	}
	_, err = s.settle(ctx, r)
	return false, err
}

// drain settles an aggregate's queue in order, up to the first dead event or gap.
func (c *Consumer[Tx]) drain(ctx context.Context, a aggregate) error {
	for more := true; more; {
		err := c.locked(ctx, a, func(s *step[Tx]) error {
			more = false
			r, err := load(ctx, s.q, inQueue+` ORDER BY writer_epoch, aggregate_version, dead_letter_id LIMIT 1`, c.options.Name, a.kind, a.id)
			if errors.Is(err, sql.ErrNoRows) || err == nil && r.status == Dead {
				return nil
			}
			if err == nil {
				more, err = s.settle(ctx, r)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// misplaced returns Stale or Gap, or "" if p may be applied now.
func (s *step[Tx]) misplaced(p position) Status {
	switch o := s.options; {
	case o.Order == AnyOrder:
		return ""
	case !p.after(s.mark):
		return Stale
	case o.Order == Consecutive && p.version-1 > s.mark.version && !(o.MidStream && s.mark == position{}):
		return Gap
	}
	return ""
}

// settle applies or stores a record that nothing is queued before, and reports whether the
// aggregate's next record may follow.
func (s *step[Tx]) settle(ctx context.Context, r *record) (bool, error) {
	switch s.misplaced(r.position) {
	case Gap:
		return false, s.store(ctx, r, Gap, fmt.Sprintf("version %d has not arrived", s.mark.version+1))
	case Stale:
		var applied bool // a copy in other bytes was queued too
		err := driver.QueryRow(ctx, s.q, []any{&applied},
			`SELECT EXISTS (SELECT FROM inbox WHERE consumer = $1 AND event_id = NULLIF($2, '')::uuid)`, s.options.Name, r.eventID)
		switch {
		case err != nil:
			return false, err
		case !applied && !s.forgotten(r):
			return true, s.store(ctx, r, Stale, fmt.Sprintf("another event has brought the aggregate to %s", s.mark))
		case !applied:
			s.warn(r, "inbox: skipped an event that is older than the retention and than its aggregate's version")
		}
		return true, s.remove(ctx, r)
	}
	if s.hasFailed(r) {
		return false, s.store(ctx, r, Dead, s.failure.Error())
	}
	return true, s.apply(ctx, r)
}

func (s *step[Tx]) hasFailed(r *record) bool { return s.failed != nil && s.failed.digest == r.digest }

// forgotten reports whether pruning may have removed the record's id.
func (s *step[Tx]) forgotten(r *record) bool {
	e, err := r.event()
	return err == nil && time.Since(s.firstSeen) > s.options.Retention && time.Since(e.OccurredAt.Time()) > s.options.Retention
}

// apply records the event's id and position, and runs the handler if the id is new.
func (s *step[Tx]) apply(ctx context.Context, r *record) error {
	e, err := r.event()
	if err != nil {
		s.attempted = r
		return Permanent(err)
	}
	if err := s.remove(ctx, r); err != nil {
		return err
	}
	inserted, err := s.q.Exec(ctx, `INSERT INTO inbox (consumer, event_id) VALUES ($1, $2) ON CONFLICT DO NOTHING`, s.options.Name, r.eventID)
	if err != nil || inserted == 0 {
		return err
	}
	if r.epoch > s.mark.epoch && r.version <= s.mark.version {
		s.warn(r, "inbox: a new epoch reuses a version; reconcile the effects of the old epoch", "applied", s.mark.String())
	}
	if err := s.advance(ctx, r); err != nil {
		return err
	}
	if types := s.options.Types; len(types) > 0 && !slices.Contains(types, e.EventType) {
		return nil
	}
	s.attempted = r
	if v := s.options.Validator; v != nil {
		if err := v.ValidateAs(envelope.Reader(evctl.SchemaRef{Subject: e.EventType}), r.text()); err != nil {
			return Permanent(err)
		}
	}
	return s.call(ctx, e)
}

func (s *step[Tx]) call(ctx context.Context, e *envelope.Envelope) (err error) {
	ctx, end := tracing.Process(ctx, s.options.Name, e)
	defer func() { end(err) }()
	defer func() {
		if cause := recover(); cause != nil {
			err = Permanent(fmt.Errorf("panic: %v\n%s", cause, debug.Stack()))
		}
	}()
	return s.handler(ctx, s.tx, e)
}

// advance moves the high-water mark to the record, and never back.
func (s *step[Tx]) advance(ctx context.Context, r *record) error {
	if !r.after(s.mark) {
		return nil
	}
	_, err := s.q.Exec(ctx, `UPDATE inbox_aggregates SET writer_epoch = $4, aggregate_version = $5
		WHERE consumer = $1 AND aggregate_type = $2 AND aggregate_id = $3`, s.options.Name, r.kind, r.id, r.epoch, r.version)
	return err
}

// store creates or updates the record's dead letter.
func (s *step[Tx]) store(ctx context.Context, r *record, status Status, reason string) error {
	reason = storable(reason)
	if status != r.status && status != Parked {
		s.warn(r, "inbox: a record is not applied", "status", string(status), "reason", reason)
	}
	if r.stored != 0 {
		_, err := s.q.Exec(ctx, `UPDATE inbox_dead_letters SET status = $2, reason = $3, updated_at = now() WHERE dead_letter_id = $1`, r.stored, string(status), reason)
		return err
	}
	_, err := s.q.Exec(ctx, `
		INSERT INTO inbox_dead_letters (consumer, digest, event_id, aggregate_type, aggregate_id, writer_epoch, aggregate_version, status, reason, record)
		VALUES ($1, $2, NULLIF($3, '')::uuid, $4, $5, $6, $7, $8, $9, $10) ON CONFLICT (consumer, digest) DO NOTHING`,
		s.options.Name, r.digest[:], r.eventID, r.kind, r.id, r.epoch, r.version, string(status), reason, r.value)
	return err
}

// storeMalformed needs no lock: the record has no aggregate.
func (c *Consumer[Tx]) storeMalformed(ctx context.Context, r *record) error {
	s := &step[Tx]{Consumer: c, q: c.db.Pool()}
	if err := s.store(ctx, r, Malformed, r.defect.Error()); err != nil {
		return fmt.Errorf("inbox: storing a malformed record: %w", err)
	}
	s.committed[0]()
	return nil
}

// remove deletes the record's dead letter, if it has one.
func (s *step[Tx]) remove(ctx context.Context, r *record) error {
	if r.stored == 0 {
		return nil
	}
	_, err := s.q.Exec(ctx, `DELETE FROM inbox_dead_letters WHERE dead_letter_id = $1`, r.stored)
	return err
}

func (s *step[Tx]) warn(r *record, message string, args ...any) {
	args = append(args, "event_id", r.eventID, "aggregate_type", r.kind, "aggregate_id", r.id, "aggregate_version", r.version, "writer_epoch", r.epoch)
	s.committed = append(s.committed, func() { s.log.Warn(message, args...) })
}

// load reads the dead letter that a condition selects. The error is sql.ErrNoRows if there is none.
func load(ctx context.Context, q driver.Querier, condition string, args ...any) (*record, error) {
	var (
		id     int64
		status string
		value  []byte
	)
	if err := driver.QueryRow(ctx, q, []any{&id, &status, &value}, `SELECT dead_letter_id, status, record FROM inbox_dead_letters WHERE `+condition, args...); err != nil {
		return nil, err
	}
	r := parse(value)
	r.stored, r.status = id, Status(status)
	return r, nil
}
