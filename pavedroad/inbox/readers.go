package inbox

import (
	"context"
	"database/sql"
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// skips reports whether the record is an event of a type that the handler does not read.
// Any Consumer may pass a stub, so none skips or wants it.
func (c *Consumer[Tx]) skips(r *record) bool {
	e, err := r.event()
	return err == nil && !r.isStub() && !c.reads(e)
}

func (c *Consumer[Tx]) reads(e *envelope.Envelope) bool {
	return len(c.options.Types) == 0 || slices.Contains(c.options.Types, e.EventType)
}

// wants reports whether the record names a type that the handler reads.
func (c *Consumer[Tx]) wants(r *record) bool {
	return r.eventType != "" && !r.isStub() && c.reads(&envelope.Envelope{EventType: r.eventType})
}

// markWanted protects the queued copies of a delivered event, which another Consumer may have stored.
func (s *step[Tx]) markWanted(ctx context.Context, r *record) error {
	if !s.migrated || !s.wants(r) {
		return nil
	}
	_, err := s.q.Exec(ctx, `UPDATE inbox_dead_letters SET wanted = true WHERE `+inQueue+`
		AND writer_epoch = $4 AND aggregate_version = $5 AND event_id = NULLIF($6, '')::uuid AND wanted IS NOT TRUE`,
		s.options.Name, r.kind, r.id, r.epoch, r.version, r.eventID)
	return err
}

// mayBeForeign reports whether the Consumer must leave a stored record whose reader is unknown.
// Only a Consumer that has a part in the aggregate may skip such a record, so none that it reads is held up.
func (s *step[Tx]) mayBeForeign(ctx context.Context, r *record) (bool, error) {
	if s.involved = s.involved || s.wants(r); s.involved || r.wanted.Valid || !s.skips(r) {
		return false, nil
	}
	err := s.q.Query(ctx, func(row driver.Row) error {
		var value []byte
		err := row.Scan(&value)
		s.involved = s.involved || s.wants(parse(value))
		return err
	}, `SELECT record FROM inbox_dead_letters WHERE `+inQueue, s.options.Name, s.kind, s.id)
	return !s.involved, err
}

// isForeign reports whether the Consumer would skip a record that another Consumer of its name must apply.
func (c *Consumer[Tx]) isForeign(r *record) bool { return r.wanted.Bool && c.skips(r) }

var errForeign error = foreignError{} // fmt.Errorf would run before main

type foreignError struct{}

func (foreignError) Unwrap() error { return ErrNotApplied }

func (foreignError) Error() string {
	return ErrNotApplied.Error() + ": its type is not among this Consumer's Types"
}

// handOver sets the aggregate of a foreign record aside, where the other Consumers look for work.
func (s *step[Tx]) handOver(ctx context.Context, r *record) error {
	const reason = "it waits for a Consumer whose Types have its type"
	s.waits = true
	s.warn(r, "inbox: an aggregate is retried later", "error", reason)
	if err := s.write(ctx, r, Parked, reason); err != nil {
		return err
	}
	return s.storeTrouble(ctx, r, retry.Verdict{Reason: reason}, sql.NullFloat64{Valid: true})
}

// hasUnknownReader reports whether the Consumer would skip a record that an earlier release stored.
func (s *step[Tx]) hasUnknownReader(r *record) bool {
	return s.migrated && r.stored != 0 && !r.wanted.Valid && s.skips(r)
}

// passOver lets the aggregate go on, and keeps the record for a Consumer that may read it.
func (s *step[Tx]) passOver(ctx context.Context, r *record) error {
	if _, err := s.q.Exec(ctx, `UPDATE inbox_dead_letters SET wanted = true WHERE dead_letter_id = $1`, r.stored); err != nil {
		return err
	}
	reason := "an earlier release stored it, and a Consumer whose Types lack its type went past it: force it in one that reads the type, or discard it"
	if s.forks(r) {
		reason += "; " + s.forkReason()
	}
	if err := s.advance(ctx, r); err != nil {
		return err
	}
	return s.store(ctx, r, Stale, reason)
}
