// Package outbox publishes an event if, and only if, its transaction commits.
//
// [Outbox.Insert] validates an event and stores it in the transaction of the change that
// it describes. A [Relay] publishes the stored bytes at least once, in order for each
// aggregate. Debezium's outbox router can read the same table; a [Pruner] then runs in
// the place of the relay.
package outbox

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
)

// An Outbox writes events. It is safe for concurrent use.
type Outbox[Tx any] struct {
	db        driver.DB[Tx]
	validator *envelope.Validator
}

// New returns an Outbox that accepts the events that validator accepts.
func New[Tx any](db pavedroad.DB[Tx], validator *envelope.Validator) *Outbox[Tx] {
	return &Outbox[Tx]{driver.DB[Tx](db), validator}
}

const (
	channel = "pavedroad_outbox"

	// lockClass is the first key of this package's advisory locks: "outb" in ASCII. The second is a table.
	lockClass = "1869968482"

	// PostgreSQL commits the transactions that notify one at a time, so only the writer that gets
	// the advisory lock notifies. The relay finds the rows of the others by polling after it wakes.
	insertEvent = `WITH inserted AS (
		INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload)
		VALUES ($1, $2, $3, $4, $5, $6, $7, $8))
		SELECT CASE WHEN pg_try_advisory_xact_lock(` + lockClass + `, to_regclass('outbox')::oid::int) THEN pg_notify('` + channel + `', '') END`

	failTransaction = `DO $$ BEGIN RAISE EXCEPTION 'outbox: an event of this transaction was not stored'; END $$`
	failTimeout     = 5 * time.Second
)

// Insert validates an event and stores it in tx, to be published to topic. It sets the
// event's id and time in e if they are empty.
//
// An event without a Traceparent is stored with that of the OpenTelemetry span in ctx.
//
// Call Insert after the statement that locks the aggregate's row: the events of an
// aggregate are published in the order of the calls.
//
// After an error tx cannot commit, even if the caller ignores the error. For an invalid
// or oversized event, the error wraps an [*envelope.InvalidError].
func (o *Outbox[Tx]) Insert(ctx context.Context, tx Tx, topic string, e *envelope.Envelope) error {
	t := o.db.In(tx)
	err := o.insert(ctx, tx, topic, e)
	if err == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), failTimeout)
	defer cancel()
	if _, raised := t.Exec(ctx, failTransaction); driver.State(raised) == "" {
		_ = t.Rollback(ctx) // the statement may not have arrived; a failed rollback also ends tx
	}
	return fmt.Errorf("outbox: %w", err)
}

func (o *Outbox[Tx]) insert(ctx context.Context, tx Tx, topic string, e *envelope.Envelope) error {
	switch {
	case o.validator == nil:
		return errors.New("the validator is nil")
	case e == nil:
		return errors.New("the event is nil")
	case topic == "":
		return errors.New("the topic is empty")
	}
	if e.Traceparent == "" {
		e.Traceparent = traceparent.Of(ctx)
		defer func() { e.Traceparent = "" }() // the next use of e may belong to another trace
	}
	event, err := o.validator.Marshal(e)
	if err != nil {
		return err
	}
	if limit := o.validator.MaxBytes(); len(event) > limit { // a validator that only observes returns no error
		return fmt.Errorf("the event has %d bytes, and the limit is %d", len(event), limit)
	}
	db, err := o.db.Locate(ctx, tx, "outbox_buckets") // a service may have an outbox of its own
	if err != nil {
		return err
	}
	_, err = db.In(tx).Exec(ctx, insertEvent, e.EventID, topic, e.AggregateType, e.AggregateID, e.AggregateVersion, e.WriterEpoch, e.EventType, string(event))
	return err
}

// A Status describes the events that no relay has published yet.
type Status struct {
	// OldestAge is the age of the oldest event, dead letters included, or 0 if there is none.
	// Export it as outbox_oldest_unpublished_age_seconds.
	OldestAge time.Duration
	// DeadLetters counts the rejected events and the events that wait for them.
	DeadLetters int64
}

const selectStatus = `SELECT coalesce(extract(epoch FROM clock_timestamp() - least(
	(SELECT created_at FROM outbox ORDER BY seq LIMIT 1), min(created_at))), 0)::float8, count(*) FROM outbox_dead_letters`

// Status reads the status from the database, so it is correct while no relay runs.
// It does not describe change data capture, which leaves published rows in the table.
func (o *Outbox[Tx]) Status(ctx context.Context) (Status, error) {
	var seconds float64
	var s Status
	if err := driver.QueryRow(ctx, o.db.Pool(), []any{&seconds, &s.DeadLetters}, selectStatus); err != nil {
		return Status{}, fmt.Errorf("outbox: reading the status: %w", err)
	}
	s.OldestAge = time.Duration(seconds * float64(time.Second))
	return s, nil
}
