// Package outbox publishes an event if, and only if, its transaction commits.
//
// [Outbox.Insert] validates an event and stores it in the transaction of the change that
// it describes. A [Relay] publishes the stored bytes at least once, in order for each
// aggregate. Debezium's outbox router can read the same table; a [Pruner] then runs in
// the place of the relay.
//
// [Inspect], [Republish], [Fence] and [Recover] are the procedures of an operator.
package outbox

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/handling"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
)

// An Outbox writes events. It is safe for concurrent use.
type Outbox[Tx any] struct {
	db        driver.DB[Tx]
	validator *envelope.Validator
	own       *database       // for the status
	waiting   *driver.Upgrade // only logs: Insert asks in each transaction, whose role may be any
}

// New returns an Outbox that accepts the events that validator accepts.
func New[Tx any](db pavedroad.DB[Tx], validator *envelope.Validator) *Outbox[Tx] {
	d := driver.DB[Tx](db)
	waiting := &driver.Upgrade{Name: migration, Missing: "Insert does not notice an event id that is used again"}
	return &Outbox[Tx]{d, validator, new(databaseOf(d, time.Minute, slog.New(slog.DiscardHandler))), waiting}
}

const (
	channel   = "pavedroad_outbox"
	migration = "outbox/0002"

	// lockClass is the first key of this package's advisory locks: "outb" in ASCII. The second is a table.
	lockClass = "1869968482"

	failTransaction = `DO $$ BEGIN RAISE EXCEPTION 'outbox: an event of this transaction was not stored'; END $$`
	failTimeout     = 5 * time.Second
)

// Insert validates an event and stores it in tx, to be published to topic. It sets the
// event's id and time in e if they are empty. It refuses an id that an event of another aggregate,
// version, type or payload got within the last day, so clear EventID in an envelope that is
// copied or used again.
//
// An event without a Traceparent is stored with that of the OpenTelemetry span in ctx.
//
// Call Insert after the statement that locks the aggregate's row: the events of an
// aggregate are published in the order of the calls.
//
// After an error tx cannot commit, even if the caller ignores the error. For an invalid
// or oversized event, the error wraps an [*envelope.InvalidError].
//
// A validator in the mode Observe or Sample lets invalid events through, unless they are oversized or
// the inbox would store them as malformed. Insert refuses a version that the table already has. A
// transaction that was rolled back may be repeated with the same envelope.
//
// tx may have any isolation level and search_path, but cannot use PREPARE TRANSACTION. If tx has set a
// role that cannot write the outbox, Insert writes as the connection's own role.
func (o *Outbox[Tx]) Insert(ctx context.Context, tx Tx, topic string, e *envelope.Envelope) error {
	return o.failOn(ctx, tx, o.insert(ctx, tx, topic, e, false))
}

// Correct is [Outbox.Insert] for an event that replaces a faulty one. Pass the aggregate, version
// and epoch of the faulty event. Correct always sets a new id in e.
//
// The faulty event stays in the outbox, and the correction is published after the aggregate's
// present events. A consumer in which the faulty event is dead applies the correction in its
// place when that event is discarded.
//
// Correct does not check that the faulty event exists. Each call is a further correction, also a repeat
// after a commit with an unknown outcome. In the correction's row, the column aggregate_version holds a
// random negative number, which avoids the unique key. The envelope has the real version.
func (o *Outbox[Tx]) Correct(ctx context.Context, tx Tx, topic string, e *envelope.Envelope) error {
	if e != nil {
		e.EventID = envelope.NewEventID()
	}
	return o.failOn(ctx, tx, o.insert(ctx, tx, topic, e, true))
}

// failOn keeps tx from committing after an error.
func (o *Outbox[Tx]) failOn(ctx context.Context, tx Tx, err error) error {
	if err == nil {
		return nil
	}
	t := o.db.In(tx)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), failTimeout)
	defer cancel()
	if _, raised := t.Exec(ctx, failTransaction); driver.State(raised) == "" {
		_ = t.Rollback(ctx) // the statement may not have arrived; a failed rollback also ends tx
	}
	return fmt.Errorf("outbox: %w", err)
}

func (o *Outbox[Tx]) insert(ctx context.Context, tx Tx, topic string, e *envelope.Envelope, corrects bool) error {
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
	if err := handling.Placeable(e.AggregateType, e.AggregateID, e.AggregateVersion, e.WriterEpoch); err != nil {
		return err
	}
	version := e.AggregateVersion
	if corrects { // the column only serves the unique key, in which no event of Insert has a negative version
		version = ^rand.Int64()
	}
	return o.write(ctx, tx, topic, e, version, event)
}
