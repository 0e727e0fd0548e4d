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

// The statuses. Dead, Gap and Retrying park the later events of their aggregate.
const (
	Dead      Status = "dead"      // the event is invalid, or the handler failed permanently or too often
	Gap       Status = "gap"       // an earlier version is missing; applied when that one arrives
	Parked    Status = "parked"    // waits behind an earlier event; applied after that one
	Stale     Status = "stale"     // another event has taken its version, or its epoch has ended
	Malformed Status = "malformed" // names no aggregate and version
	Retrying  Status = "retrying"  // the handler failed, and the aggregate is parked until the next attempt
	Forked    Status = "forked"    // is applied, but its epoch reuses a version that an earlier epoch has applied

	discarded Status = "discarded" // kept so that a redelivery is recognised
)

// These reasons are read back from the table, so they must not change.
const (
	forced     = "forced with the id of another event"               // of an applied event with the status discarded
	replacedBy = "it was dead, and event %s is applied in its place" // stands for corrected_by without inbox/0003
)

// The errors of Replay, Force and Discard, other than those of the database and the handler.
var (
	ErrNotFound   = errors.New("no such dead letter")
	ErrNotApplied = errors.New("the event is not applied")
)

// A DeadLetter is a record that was received and not applied, or that is Forked.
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
	ParkedBehindIt   int       `json:"parked_behind_it"` // with status Dead, Gap or Retrying
	FirstSeen        time.Time `json:"first_seen"`
	Attempts         int       `json:"attempts,omitzero"`     // used up, with status Retrying
	NextAttempt      time.Time `json:"next_attempt,omitzero"` // with status Retrying
	CorrectedBy      string    `json:"corrected_by,omitzero"` // the id of its correction, which is applied or waits
	Origin           Origin    `json:"origin,omitzero"`
	Record           []byte    `json:"-"` // as delivered
}

// query runs a statement that reads letters: the dead letters of the consumer $1, with the status
// that is shown. The table has only the statuses that every release knows. A Retrying record is
// parked there, and a Forked one is malformed with an aggregate, which no release applies again.
func (c *Consumer[Tx]) query(ctx context.Context, each func(driver.Row) error, statement string, args ...any) error {
	return c.survey(ctx, func(s session[Tx]) error { return c.queryIn(ctx, s, each, statement, args...) })
}

func (c *Consumer[Tx]) queryIn(ctx context.Context, s session[Tx], each func(driver.Row) error, statement string, args ...any) error {
	retries := `SELECT ''::bytea AS digest, 0 AS attempts, now() AS next_attempt_at WHERE false`
	if s.migrated {
		retries = `SELECT digest, attempts, next_attempt_at FROM inbox_retries WHERE consumer = $1 AND next_attempt_at IS NOT NULL`
	}
	correction := `substring(reason, '^` + fmt.Sprintf(replacedBy, `(.+)`) + `$')`
	origin := `'' AS topic, 0 AS partition, 0::bigint AS at_offset, ` + correction + ` AS correction`
	if audited, err := c.audit.Holds(ctx, s.q); err != nil {
		return err
	} else if audited {
		origin = `coalesce(origin_topic, '') AS topic, coalesce(origin_partition, 0) AS partition, coalesce(origin_offset, 0) AS at_offset,
			coalesce(corrected_by::text, ` + correction + `) AS correction`
	}
	return s.q.Query(ctx, each, `WITH letters AS (SELECT d.*, `+origin+`, coalesce(attempts, 0) AS attempts, next_attempt_at, CASE
			WHEN r.digest IS NOT NULL THEN 'retrying' WHEN status = 'malformed' AND aggregate_type <> '' THEN 'forked' ELSE status END AS shown
		FROM inbox_dead_letters d LEFT JOIN (`+retries+`) r ON r.digest = d.digest AND status = 'parked'
		WHERE consumer = $1 AND status <> 'discarded') `+statement, args...)
}

// DeadLetters returns up to limit dead letters with an ID above after, in order of ID.
func (c *Consumer[Tx]) DeadLetters(ctx context.Context, after int64, limit int) ([]DeadLetter, error) {
	return c.list(ctx, true, `dead_letter_id > $2 ORDER BY dead_letter_id LIMIT $3`, after, limit)
}

// list returns the dead letters of a condition, whose parameters start at $2.
func (c *Consumer[Tx]) list(ctx context.Context, withRecord bool, condition string, args ...any) (list []DeadLetter, err error) {
	err = c.survey(ctx, func(s session[Tx]) error {
		list, err = c.listIn(ctx, s, withRecord, condition, args...)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("inbox: listing dead letters: %w", err)
	}
	return list, nil
}

func (c *Consumer[Tx]) listIn(ctx context.Context, s session[Tx], withRecord bool, condition string, args ...any) ([]DeadLetter, error) {
	const behind = ` FROM inbox_dead_letters p WHERE p.status IN ('dead', 'gap', 'parked')
		AND (p.consumer, p.aggregate_type, p.aggregate_id) = (d.consumer, d.aggregate_type, d.aggregate_id)
		AND (p.writer_epoch, p.aggregate_version, p.dead_letter_id) > (d.writer_epoch, d.aggregate_version, d.dead_letter_id)`
	ordered := fmt.Sprint(c.options.Order != AnyOrder) // otherwise unrelated events may share a version
	list, record := []DeadLetter{}, `NULL::bytea`
	if withRecord {
		record = `record`
	}
	err := c.queryIn(ctx, s, func(row driver.Row) error {
		d := DeadLetter{Consumer: c.options.Name}
		var next sql.NullTime
		err := row.Scan(&d.ID, &d.EventID, &d.AggregateType, &d.AggregateID, &d.AggregateVersion, &d.WriterEpoch,
			(*string)(&d.Status), &d.Reason, &d.FirstSeen, &d.Attempts, &next, &d.Record,
			&d.Origin.Topic, &d.Origin.Partition, &d.Origin.Offset, &d.ParkedBehindIt, &d.CorrectedBy)
		d.NextAttempt = next.Time
		list = append(list, d)
		return err
	}, `SELECT dead_letter_id, coalesce(event_id::text, ''), aggregate_type, aggregate_id, aggregate_version, writer_epoch,
			shown, reason, first_seen, attempts, next_attempt_at, `+record+`, topic, partition, at_offset,
			(SELECT count(*)`+behind+` AND d.shown IN ('dead', 'gap', 'retrying')),
			coalesce(correction, (SELECT p.event_id::text`+behind+` AND `+ordered+` AND d.status IN ('dead', 'gap', 'parked') AND p.event_id IS DISTINCT FROM d.event_id
				AND (p.writer_epoch, p.aggregate_version) = (d.writer_epoch, d.aggregate_version) ORDER BY p.dead_letter_id LIMIT 1), '')
		FROM letters d WHERE `+condition, append([]any{c.options.Name}, args...)...)
	return list, err
}

// Count returns the number of dead letters of each status, for a gauge to alert on.
func (c *Consumer[Tx]) Count(ctx context.Context) (map[Status]int, error) {
	counts := map[Status]int{Dead: 0, Gap: 0, Parked: 0, Stale: 0, Malformed: 0, Retrying: 0, Forked: 0}
	err := c.query(ctx, func(row driver.Row) error {
		var status string
		var n int
		err := row.Scan(&status, &n)
		counts[Status(status)] = n
		return err
	}, `SELECT shown, count(*) FROM letters GROUP BY shown`, c.options.Name)
	if err != nil {
		return nil, fmt.Errorf("inbox: counting dead letters: %w", err)
	}
	return counts, nil
}

// Replay hands a dead letter to the handler again, and then the events parked behind it, in
// order and each in its own transaction. It never breaks the order. The error matches
// [ErrNotApplied] if this dead letter remains; a parked event that fails becomes the next one.
func (c *Consumer[Tx]) Replay(ctx context.Context, id int64) error {
	failure := c.resolve(ctx, id, func(ctx context.Context, s *step[Tx], r *record) error {
		if r.status == Malformed && r.defect == nil {
			return s.place(ctx, r)
		}
		if r.status != Dead {
			return nil
		}
		if s.skips(r) {
			return errForeign
		}
		return s.write(ctx, r, Parked, replaying)
	})
	if exceptAside(failure) != nil {
		return failure
	}
	switch left, err := c.DeadLetters(ctx, id-1, 1); {
	case err != nil:
		return err
	case len(left) == 0 || left[0].ID != id || left[0].Status == Forked:
		return nil
	case failure != nil:
		return fmt.Errorf("%w; %w: %s", failure, ErrNotApplied, left[0].Status)
	default:
		return fmt.Errorf("inbox: dead letter %d: %w: %s: %s", id, ErrNotApplied, left[0].Status, left[0].Reason)
	}
}

// Force applies a dead letter out of order, and then the events parked behind it. It accepts
// a Gap that will never be filled, or gives its effect after all to a Stale event, or to one
// that is Dead because it has the id of another. The error matches [ErrNotApplied] for any other
// dead letter, for one whose correction is applied, and if the handler fails permanently.
func (c *Consumer[Tx]) Force(ctx context.Context, id int64) error {
	return exceptAside(c.resolve(ctx, id, func(ctx context.Context, s *step[Tx], r *record) error {
		doubtful, err := s.mayBeForeign(ctx, r)
		if err != nil {
			return err
		}
		corrected, err := s.listIn(ctx, s.session, false, `dead_letter_id = $2 AND correction IS NOT NULL`, id)
		if err != nil {
			return err
		}
		switch id, err := s.identify(ctx, r); {
		case err != nil:
			return err
		case len(corrected) > 0:
			return fmt.Errorf("%w: its correction %s is applied in its place; discard it", ErrNotApplied, corrected[0].CorrectedBy)
		case r.status != Gap && r.status != Stale && (r.status != Dead || id.reused == nil):
			return fmt.Errorf("%w: its status is %s, want gap or stale", ErrNotApplied, r.status)
		case doubtful || s.isForeign(r) || r.status != Gap && s.hasUnknownReader(r):
			return errForeign
		case s.hasFailed(r) && (s.failed.kind == permanent || s.failed.kind == early):
			return fmt.Errorf("%w: %w", ErrNotApplied, s.failed.err)
		case s.hasFailed(r):
			return s.failed.err
		}
		s.warn(r, "inbox: an event was forced", "status", string(r.status))
		if s.hasUnknownReader(r) {
			return s.passOver(ctx, r)
		}
		return s.apply(ctx, r, true)
	}))
}

// resolve changes a dead letter under the lock of its aggregate, and drains the aggregate.
func (c *Consumer[Tx]) resolve(ctx context.Context, id int64, change func(context.Context, *step[Tx], *record) error) error {
	find := func(s session[Tx]) (*record, error) {
		r, err := s.load(ctx, `consumer = $1 AND dead_letter_id = $2 AND status <> 'discarded'`, c.options.Name, id)
		if errors.Is(err, sql.ErrNoRows) {
			err = ErrNotFound
		}
		return r, err
	}
	var r *record
	err := c.own(ctx, func(s session[Tx]) (err error) {
		r, err = find(s)
		return err
	})
	if err == nil {
		err = c.locked(ctx, r.aggregate, operator, func(ctx context.Context, s *step[Tx]) error {
			current, err := find(s.session)
			if err == nil {
				err = s.loadTrouble(ctx)
			}
			if err != nil {
				return err
			}
			if current.status == Parked && s.trouble.aside && s.trouble.of(current) {
				current.status = Retrying
			}
			return change(ctx, s, current)
		})
	}
	if err == nil {
		err = c.drain(ctx, r.aggregate, operator, c.wants(r))
	}
	if err != nil {
		return fmt.Errorf("inbox: dead letter %d: %w", id, err)
	}
	return nil
}
