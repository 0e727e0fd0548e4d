package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/handling"
	"github.com/evctl/evctl/pavedroad/internal/retry"
	"github.com/evctl/evctl/pavedroad/internal/tracing"
)

// inQueue selects the dead letters of an aggregate that later events wait for. It matches
// the index inbox_dead_letters_in_order.
const inQueue = `consumer = $1 AND aggregate_type = $2 AND aggregate_id = $3 AND status IN ('dead', 'gap', 'parked')`

// A trigger is the cause of a step.
type trigger int

const (
	delivery trigger = iota // a call of Handle, which leaves a record that waits aside to its schedule
	schedule                // the consumer's own maintenance
	operator                // Replay, Force or Discard, which do not wait for the schedule
)

// A step is one transaction that holds the lock of an aggregate, and applies at most one event.
// No statement of the library follows a handler that has succeeded, so a handler may change the
// transaction's search_path and role.
type step[Tx any] struct {
	*Consumer[Tx]
	session[Tx]
	aggregate
	by        trigger
	idleLimit time.Duration
	failed    *failure // of the previous step
	involved  bool     // the caller has received or read an event of the aggregate; see mayBeForeign
	unlocked  bool     // the step only parks a record; see parkAside

	mark        position  // of the last event applied
	firstSeen   time.Time // of the aggregate
	trouble     trouble
	othersAside bool // some aggregate of the consumer has stepped aside

	attempted *record       // the record that this step tried to apply
	took      time.Duration // by the handler
	connected bool          // the handler failed, and the database still answered
	waits     bool          // a record waits for its next attempt
	result    error         // for the caller, after the commit
	committed []func()      // reports, true only after the commit
}

// receive takes a record from the topic, and reports whether its aggregate has a queue.
// A duplicate reports the queue too: its first delivery may have ended before draining it.
func (s *step[Tx]) receive(ctx context.Context, r *record) (queued bool, err error) {
	troubles := `false, false`
	if s.migrated {
		troubles = `EXISTS (SELECT FROM inbox_retries` + ofAggregate + `),
			EXISTS (SELECT FROM inbox_retries WHERE consumer = $1 AND next_attempt_at IS NOT NULL)`
	}
	var known, stored, troubled bool
	err = driver.QueryRow(ctx, s.q, []any{&queued, &known, &stored, &troubled, &s.othersAside}, `
		SELECT EXISTS (SELECT FROM inbox_dead_letters WHERE `+inQueue+`),
			EXISTS (SELECT FROM inbox WHERE consumer = $1 AND event_id = NULLIF($4, '')::uuid),
			EXISTS (SELECT FROM inbox_dead_letters WHERE consumer = $1 AND digest = $5), `+troubles,
		s.options.Name, r.kind, r.id, r.eventID, r.digest[:])
	if queued = queued || s.unlocked; stored && queued {
		s.holdDelivered(ctx, r)
	}
	if s.othersAside {
		s.startRetries(false)
	}
	if err == nil && troubled && !queued {
		if err = s.loadTrouble(ctx); err == nil {
			queued, err = s.clearTrouble(ctx)
		}
	}
	if err == nil && queued {
		err = s.markWanted(ctx, r)
	}
	var id identity
	if err == nil && known && !stored {
		id, err = s.identify(ctx, r)
	}
	if err == nil && queued && !stored && r.isStub() {
		err = s.withdraw(ctx, r)
	}
	var tooOld bool
	if err == nil && !known && !stored && s.mayRepeat(r) {
		tooOld, err = s.pruned(ctx, r)
	}
	switch {
	case err != nil:
		return false, err
	case stored || id.applied:
		s.count(resultDuplicate)
		return queued, nil
	case tooOld:
		return queued, s.refuseTooOld(ctx, r)
	case queued:
		return true, s.store(ctx, r, Parked, "an earlier event of the aggregate is not applied")
	}
	_, err = s.settle(ctx, r)
	return false, err
}

// drain settles an aggregate's queue in order, up to the first dead event, gap or failure.
func (c *Consumer[Tx]) drain(ctx context.Context, a aggregate, by trigger, involved bool) (err error) {
	for more := true; more && err == nil; {
		limited, cancel := ctx, func() {}
		if by == schedule {
			limited, cancel = context.WithTimeout(ctx, c.retryTimeout())
		}
		err = c.locked(limited, a, by, func(ctx context.Context, s *step[Tx]) (err error) {
			s.involved = involved
			if more, err = s.next(ctx); err == nil && !more && !s.waits {
				more, err = s.clearTrouble(ctx)
			}
			involved = s.involved
			return err
		})
		cancel()
	}
	if errors.Is(err, errAside) {
		return nil
	}
	return err
}

// next settles the head of the queue, and reports whether the following record may be settled.
func (s *step[Tx]) next(ctx context.Context) (bool, error) {
	if err := s.loadTrouble(ctx); err != nil {
		return false, err
	}
	r, err := s.load(ctx, inQueue+s.firstInOrder(), s.options.Name, s.kind, s.id)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return false, nil
	case err != nil || r.status == Dead:
		return false, err
	}
	if s.waits = s.mustWait(r); s.waits {
		return false, nil
	}
	if s.waits, err = s.mayBeForeign(ctx, r); s.waits || err != nil {
		return false, err
	}
	return s.settle(ctx, r)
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
		id, err := s.identify(ctx, r)
		var forgotten bool
		if err == nil && id == (identity{}) && s.olderThan(r, s.options.Retention) {
			forgotten, err = s.pruned(ctx, r)
		}
		switch {
		case err != nil:
			return false, err
		case id.applied, r.isStub(): // a copy in other bytes was queued too, or nothing is left to apply
		case id.reused != nil:
			return true, s.store(ctx, r, Stale, id.reused.Error())
		case !forgotten:
			return true, s.store(ctx, r, Stale, fmt.Sprintf("another event has brought the aggregate to %s", s.mark))
		default:
			s.warn(r, "inbox: skipped an event that is older than the retention and than its aggregate's version")
		}
		s.count(resultDuplicate)
		return true, s.remove(ctx, r)
	}
	switch {
	case s.hasFailed(r):
		err := s.fail(ctx, r)
		return !s.waits, err // the correction of a dead event may wait already
	case s.isForeign(r):
		return false, s.handOver(ctx, r)
	case s.hasUnknownReader(r):
		return true, s.passOver(ctx, r)
	}
	return true, s.apply(ctx, r, false)
}

// forks reports whether a new epoch reuses a version that the aggregate has reached.
func (s *step[Tx]) forks(r *record) bool {
	return r.epoch > s.mark.epoch && r.version <= s.mark.version
}

func (s *step[Tx]) forkReason() string {
	return fmt.Sprintf("its epoch reuses a version: reconcile the effects up to %s", s.mark)
}

// apply records the event's id and position, and runs the handler unless the event was applied
// before. Only force applies an event with the id of another.
func (s *step[Tx]) apply(ctx context.Context, r *record, force bool) error {
	if r.isStub() {
		return s.passStub(ctx, r)
	}
	e, err := r.event()
	if err != nil {
		s.attempted = r
		return Permanent(err)
	}
	var id identity
	claimed, err := s.claim(ctx, r)
	if err == nil && !claimed {
		id, err = s.identify(ctx, r)
	}
	switch {
	case err != nil:
		return err
	case id.applied:
		s.count(resultDuplicate)
		return s.remove(ctx, r)
	case id.reused != nil && !force:
		s.attempted = r
		return Permanent(id.reused)
	case id.reused != nil:
		err = errors.Join(s.advance(ctx, r), s.write(ctx, r, discarded, forced))
	case !claimed:
		return errors.New("the event id was pruned during the step")
	default:
		err = s.leaveQueue(ctx, r)
	}
	if err != nil {
		return err
	}
	s.count(resultApplied)
	if !s.reads(e) {
		return nil
	}
	s.attempted = r
	if err := s.validate(r); err != nil {
		return err
	}
	return s.call(s.handlerContext(ctx, r), e)
}

// validate returns an outage if the registry failed, and a permanent error for an invalid event.
func (c *Consumer[Tx]) validate(r *record) error {
	if c.options.Validator == nil {
		return nil
	}
	err := c.options.Validator.ValidateAs(envelope.Reader(evctl.SchemaRef{Subject: r.eventType}), withoutBOM(r.value))
	if invalid, ok := errors.AsType[*envelope.InvalidError](err); ok && invalid.Temporary() {
		return retry.Outage(err)
	}
	return Permanent(err)
}

func (s *step[Tx]) call(ctx context.Context, e *envelope.Envelope) (err error) {
	ctx, end := tracing.Process(ctx, s.options.Name, e)
	defer func() { end(err) }()
	event := handling.Event{Consumer: s.options.Name, ID: e.EventID, AggregateType: e.AggregateType, AggregateID: e.AggregateID, Version: e.AggregateVersion}
	return s.guard(ctx, func() error { return s.handler(handling.With(ctx, event), s.tx, e) })
}

// guard runs a handler, and notes what classify needs.
func (s *step[Tx]) guard(ctx context.Context, handler func() error) (err error) {
	defer func(start time.Time) {
		if cause := recover(); cause != nil {
			err = Permanent(fmt.Errorf("panic: %v\n%s", cause, debug.Stack()))
		}
		if s.took = time.Since(start); ctx.Err() == nil {
			s.idle.observe(s.took)
		}
		if retry.Disconnected(err) { // from the database, or from a vendor?
			_, probe := s.q.Exec(ctx, `SELECT 1`)
			s.connected = probe == nil || driver.State(probe) == "25P02"
			if errors.Is(probe, driver.ErrMute) && s.took <= s.idleLimit {
				s.took = 0 // the wait was not the event's fault, and must not delay its retry
			}
		}
	}(time.Now())
	return handler()
}

// advanceMark moves the high-water mark, and never back.
const advanceMark = `UPDATE inbox_aggregates SET writer_epoch = $4, aggregate_version = $5` + ofAggregate + ` AND (writer_epoch, aggregate_version) < ($4, $5)`

func (s *step[Tx]) advance(ctx context.Context, r *record) error {
	_, err := s.q.Exec(ctx, advanceMark, s.options.Name, r.kind, r.id, r.epoch, r.version)
	return err
}

// store creates or updates the record's dead letter, and reports a new status.
func (s *step[Tx]) store(ctx context.Context, r *record, status Status, reason string) error {
	reason = retry.Storable(reason)
	if status != r.status {
		s.count(string(status))
	}
	if status == Forked {
		s.warn(r, "inbox: a new epoch reuses a version; reconcile the effects of the old epoch", "applied", s.mark.String())
	} else if status != r.status && status != Parked {
		s.warn(r, "inbox: a record is not applied", "status", string(status), "reason", reason)
	}
	return s.write(ctx, r, status, reason)
}

func (s *step[Tx]) write(ctx context.Context, r *record, status Status, reason string) error {
	if status == Forked {
		status = Malformed // see Consumer.query
	}
	if status != Gap && status != Parked {
		s.release(r)
	} else if r.stored == 0 {
		s.holdDelivered(ctx, r)
	}
	if r.stored != 0 {
		_, err := s.q.Exec(ctx, `UPDATE inbox_dead_letters SET status = $2, reason = $3, updated_at = now() WHERE dead_letter_id = $1`, r.stored, string(status), reason)
		return err
	}
	return s.insert(ctx, r, status, reason)
}

// place queues a record that an earlier release could not read, and stored without an aggregate.
func (s *step[Tx]) place(ctx context.Context, r *record) error {
	_, err := s.q.Exec(ctx, `UPDATE inbox_dead_letters SET event_id = $2::text::uuid, aggregate_type = $3, aggregate_id = $4, writer_epoch = $5, aggregate_version = $6
		WHERE dead_letter_id = $1`, r.stored, r.eventID, r.kind, r.id, r.epoch, r.version)
	if err != nil {
		return err
	}
	return s.write(ctx, r, Parked, replaying)
}

const replaying = "a replay is in progress"

// storeMalformed needs no lock: the record has no aggregate.
func (c *Consumer[Tx]) storeMalformed(ctx context.Context, r *record) error {
	s := &step[Tx]{Consumer: c}
	err := c.own(ctx, func(in session[Tx]) error {
		s.session = in
		return s.store(ctx, r, Malformed, r.defect.Error())
	})
	if err != nil {
		return fmt.Errorf("inbox: storing a malformed record: %w", err)
	}
	s.report()
	return nil
}

func (s *step[Tx]) report() {
	for _, report := range s.committed {
		report()
	}
}

// remove deletes the record's dead letter, if it has one.
func (s *step[Tx]) remove(ctx context.Context, r *record) error {
	if r.stored == 0 {
		return nil
	}
	s.release(r)
	_, err := s.q.Exec(ctx, `DELETE FROM inbox_dead_letters WHERE dead_letter_id = $1`, r.stored)
	return err
}

func (s *step[Tx]) warn(r *record, message string, args ...any) {
	args = append(args, "event_id", r.eventID, "aggregate_type", r.kind, "aggregate_id", r.id, "aggregate_version", r.version, "writer_epoch", r.epoch)
	s.committed = append(s.committed, func() { s.log.Warn(message, args...) })
}

// load reads the dead letter that a condition selects. The error is sql.ErrNoRows if there is none.
func (s session[Tx]) load(ctx context.Context, condition string, args ...any) (*record, error) {
	var (
		id     int64
		status string
		value  []byte
		wanted sql.NullBool
		placed bool
	)
	column := `NULL::boolean`
	if s.migrated {
		column = `wanted`
	}
	if err := driver.QueryRow(ctx, s.q, []any{&id, &status, &value, &placed, &wanted},
		`SELECT dead_letter_id, status, record, aggregate_type <> '', `+column+` FROM inbox_dead_letters WHERE `+condition, args...); err != nil {
		return nil, err
	}
	r := parse(value)
	if r.stored, r.status, r.wanted = id, Status(status), wanted; r.status == Malformed && placed {
		r.status = Forked
	}
	return r, nil
}
