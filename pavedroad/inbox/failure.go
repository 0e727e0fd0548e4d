package inbox

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// A failing record holds up its partition for this many attempts or seconds. While another
// aggregate waits aside it gets one attempt, so that the delays of many do not add up.
const (
	deliveryAttempts = 3
	deliverySeconds  = 3
)

// Permanent marks a handler's error as one that a retry cannot cure. Permanent(nil) is nil.
func Permanent(err error) error {
	if err == nil {
		return nil
	}
	return permanentError{err}
}

type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

// An asideError is a failure that is stored with its record, and needs no further delivery.
type asideError struct{ error }

func (e asideError) Unwrap() error { return e.error }

func exceptAside(err error) error {
	if errors.As(err, new(asideError)) {
		return nil
	}
	return err
}

type failureKind int

const (
	transient  failureKind = iota
	permanent              // makes a dead letter
	early                  // steps aside at once: what the event refers to may be behind it in the partition
	ofDatabase             // a conflict, or a database that is down: uses up no attempt
	outage                 // uses up no attempt, and does not step aside
)

// A failure is why a step could not apply a record.
type failure struct {
	record *record
	kind   failureKind
	err    error
	took   time.Duration
	lost   bool // the connection to the database
}

func (s *step[Tx]) classify(ctx context.Context, err error) *failure {
	f := &failure{record: s.attempted, err: err, took: s.took, lost: retry.Disconnected(err) && !s.connected}
	switch state := driver.State(err); {
	case retry.IsOutage(err):
		f.kind = outage
	case driver.IsConflict(err), retry.DatabaseDown(err), f.lost && !s.databaseAnswers(ctx):
		f.kind = ofDatabase
	case f.lost:
		f.kind = transient
	case errors.As(err, new(permanentError)), errors.As(err, new(*json.UnmarshalTypeError)):
		f.kind = permanent
	case state == "23503" && s.migrated:
		f.kind = early
	case strings.HasPrefix(state, "22"), strings.HasPrefix(state, "23"):
		f.kind = permanent
	}
	return f
}

// databaseAnswers tells an outage from the loss of one connection, which a handler can cause
// at every attempt: by a context that ends during a statement, or by exceeding an idle limit.
func (c *Consumer[Tx]) databaseAnswers(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
	defer cancel()
	_, err := c.db.Pool().Exec(ctx, `SELECT 1`)
	return err == nil
}

func (s *step[Tx]) hasFailed(r *record) bool {
	return s.failed != nil && s.failed.record.digest == r.digest
}

// A trouble is an aggregate's row of inbox_retries. The row outlasts the record that failed until
// the aggregate's queue is drained, so that an interrupted drain is resumed.
type trouble struct {
	retry.History
	digest     []byte // nil if there is no row
	aside, due bool
	abandoned  bool // due for abandonedAfter
}

func (t trouble) of(r *record) bool { return bytes.Equal(t.digest, r.digest[:]) }

const ofAggregate = ` WHERE consumer = $1 AND aggregate_type = $2 AND aggregate_id = $3`

func (s *step[Tx]) loadTrouble(ctx context.Context) error {
	if !s.migrated {
		return nil
	}
	t := &s.trouble
	err := driver.QueryRow(ctx, s.q, []any{&t.digest, &t.Attempts, &t.Seconds, &t.aside, &t.due, &t.abandoned}, `
		SELECT digest, attempts, extract(epoch FROM clock_timestamp() - failing_since)::float8,
			next_attempt_at IS NOT NULL, (next_attempt_at <= clock_timestamp()) IS TRUE,
			(next_attempt_at <= clock_timestamp() - make_interval(secs => $4)) IS TRUE
		FROM inbox_retries`+ofAggregate, s.options.Name, s.kind, s.id, abandonedAfter.Seconds())
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	return err
}

// clearTrouble deletes the aggregate's row, unless parkAside has queued a record that can be settled.
func (s *step[Tx]) clearTrouble(ctx context.Context) (kept bool, err error) {
	if s.trouble.digest == nil {
		return false, nil
	}
	if _, err := s.q.Exec(ctx, `SELECT FROM inbox_retries`+ofAggregate+` FOR UPDATE`, s.options.Name, s.kind, s.id); err != nil {
		return false, err
	}
	n, err := s.q.Exec(ctx, `DELETE FROM inbox_retries`+ofAggregate+`
		AND (SELECT status FROM inbox_dead_letters WHERE `+inQueue+s.firstInOrder()+`) IS DISTINCT FROM 'parked'`, s.options.Name, s.kind, s.id)
	return n == 0, err
}

// fail stores the failure of the previous step. A record that steps aside is parked at the head of
// its aggregate's queue, where a consumer without inbox_retries also keeps it in order.
func (s *step[Tx]) fail(ctx context.Context, r *record) error {
	f, history := s.failed, retry.History{}
	if s.trouble.of(r) {
		history = s.trouble.History
	}
	history.Seconds = max(history.Seconds, f.took.Seconds())
	v := retry.Policy(s.options.Retries).Judge(history, f.err, f.kind == transient || f.kind == early)
	if f.kind == permanent || v.Dead {
		s.result = nil
		return s.store(ctx, r, Dead, v.Reason)
	}
	s.count(resultFailed)
	s.result, s.waits = f.err, true
	var wait sql.NullFloat64
	if s.by != delivery || f.kind == early || v.Seconds >= deliverySeconds || v.Attempts >= deliveryAttempts ||
		s.trouble.aside || s.othersAside && f.kind == transient {
		s.result, wait = asideError{f.err}, sql.NullFloat64{Float64: v.Wait.Seconds(), Valid: true}
		if !s.trouble.aside || !s.trouble.of(r) {
			s.warn(r, "inbox: an event failed, and its aggregate is retried later", "error", v.Reason)
		}
		if err := s.write(ctx, r, Parked, v.Reason); err != nil {
			return err
		}
		s.committed = append(s.committed, func() {
			s.held.hold(r.digest, nil)
			s.startRetries(true)
		})
	}
	return s.storeTrouble(ctx, r, v, wait)
}

// storeTrouble sets the aggregate aside, unless wait is null.
func (s *step[Tx]) storeTrouble(ctx context.Context, r *record, v retry.Verdict, wait sql.NullFloat64) error {
	_, err := s.q.Exec(ctx, `
		INSERT INTO inbox_retries (consumer, aggregate_type, aggregate_id, digest, attempts, last_error, failing_since, next_attempt_at)
		VALUES ($1, $2, $3, $4, $5, $6, clock_timestamp() - make_interval(secs => $7), clock_timestamp() + make_interval(secs => $8))
		ON CONFLICT (consumer, aggregate_type, aggregate_id) DO UPDATE SET digest = excluded.digest, attempts = excluded.attempts,
			last_error = excluded.last_error, failing_since = excluded.failing_since, next_attempt_at = excluded.next_attempt_at`,
		s.options.Name, s.kind, s.id, r.digest[:], v.Attempts, v.Reason, v.Seconds, wait)
	return err
}
