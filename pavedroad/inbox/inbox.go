// Package inbox gives a redelivered event one effect, and applies the events of an
// aggregate in order.
//
// [Consumer.Handle] records the event's id and runs the handler in one transaction. Commit
// the broker's offset only after Handle has returned nil, as pavedroad/franz does. A record
// that cannot be applied is stored as a [DeadLetter], and holds up its own aggregate only.
// [Consumer.HandleBatch] does the same for the records of a poll, in one transaction.
// Package inboxtest tests a consumer, and writes the evidence that the standard's rules read.
package inbox

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/meter"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// DefaultRetention outlasts a topic that keeps events for 7 days, plus an open segment of 7 days.
const DefaultRetention = 15 * 24 * time.Hour

// An Order says which versions of an aggregate a consumer accepts. Events compare by
// writer epoch, then by version.
type Order int

// The orders.
const (
	Consecutive Order = iota // only the next version; a later one waits for those before it
	Increasing               // any later version, for a topic that lacks some versions
	AnyOrder                 // versions are not compared
)

// Options configure a [Consumer]. Only Name is required.
type Options struct {
	// Name identifies the consumer in the tables. All its instances use the same name. Under
	// a new name, every event is applied again.
	Name  string
	Order Order
	// MidStream accepts any version as an aggregate's first, for a consumer that starts
	// after the topic has dropped events. Otherwise Consecutive waits for version 1.
	MidStream bool
	// ApplyCorrections lets an event take the place of a dead one with the same version and epoch at once.
	// Otherwise it is parked until the dead one is discarded. Nothing tells a correction from a version
	// that is reused by mistake, so set it only if the producer rules that out. AnyOrder ignores it.
	ApplyCorrections bool
	// Types are the event types that the handler reads; empty means all. An event of another
	// type only advances its aggregate's version.
	Types []string
	// Validator, if set, validates the events that the handler reads, as a reader of the
	// latest schema that the Validator has. An invalid event becomes a dead letter. If the
	// Validator cannot fetch a schema, the partition waits as in an outage.
	Validator *envelope.Validator
	// Retention is how long [Consumer.Run] keeps event ids. It must cover the topic's
	// retention.ms plus segment.ms. 0 means DefaultRetention.
	Retention time.Duration
	// TooOld says what happens to an event that may have been applied before its id was deleted, as
	// after an offset reset. Set it to StopTooOld unless the handler's effects can be repeated.
	TooOld TooOldPolicy
	// Retries is the schedule of an event that keeps failing.
	Retries pavedroad.RetryPolicy
	// IdleTimeout is how long the database keeps the locks of a consumer that is silent, for
	// example frozen. A handler that is silent for longer runs again, and the consumer then allows
	// twice its time for an hour. 0 means 30 s.
	IdleTimeout time.Duration
	// Logger receives dead letters, forks and the errors of Run. Nil means slog.Default().
	Logger *slog.Logger
}

// A Consumer applies events to a database. It is safe for concurrent use, also by several
// processes.
type Consumer[Tx any] struct {
	db      driver.DB[Tx]
	options Options
	handler func(context.Context, Tx, *envelope.Envelope) error
	log     *slog.Logger
	upgrade *driver.Upgrade
	audit   *driver.Upgrade
	idle    idleTimeout
	retrier retrier
	held    heldRecords
	results meter.Counter

	batchHandler func(context.Context, Tx, []*envelope.Envelope) error // of NewBatch
}

// New returns a consumer. It panics if the options have no name or a negative value.
//
// The handler writes its effect in tx, and neither commits nor rolls back. It must be safe for
// concurrent use. The event becomes a dead letter if the handler panics, or fails with a [Permanent]
// error, a json.UnmarshalTypeError, or an SQL error of class 22 (data exception) or 23 (constraint
// violation) other than a foreign key's. After any other error the event is retried, as
// Options.Retries says. Mark the failure of a whole system with [pavedroad.Outage].
//
// The handler may set its own search_path, and its own role with SET LOCAL ROLE. After a serialization
// failure or a deadlock the handler runs again, and no attempt is used up. If the database has an
// idle_in_transaction_session_timeout below Options.IdleTimeout, that timeout holds, and exceeding it
// uses up an attempt.
//
// Within one Name, an aggregate's type and id mean one aggregate, whatever the topic. After a restart,
// only Options.Types tell the Consumers of one Name apart, so give each handler its own Name, or Types
// that no other has. A stored event that reached a Consumer of its type is never skipped by another. It
// is retried until a Consumer reads the type, or until it is discarded. Replay and Force refuse it in
// other Consumers.
func New[Tx any](db pavedroad.DB[Tx], options Options, handler func(ctx context.Context, tx Tx, e *envelope.Envelope) error) *Consumer[Tx] {
	if options.Name == "" || min(options.Retention, options.IdleTimeout) < 0 || !retry.Policy(options.Retries).Valid() {
		panic("inbox: Options need a Name, and a Retention, IdleTimeout and Retries that are not negative")
	}
	options.Retention = cmp.Or(options.Retention, DefaultRetention)
	c := &Consumer[Tx]{db: driver.DB[Tx](db).Watched(driver.StatementLimit), options: options, handler: handler, log: cmp.Or(options.Logger, slog.Default()).With("consumer", options.Name)}
	c.upgrade = &driver.Upgrade{Name: "inbox/0002", Missing: "an event that keeps failing holds up its partition", Log: c.log}
	c.upgrade.Probe = `SELECT ` + retry.Usable("inbox_retries", "inbox_positions")
	c.audit = &driver.Upgrade{Name: "inbox/0003", Missing: "a dead letter has no origin, and who discarded one, and why, is known only until Options.Retention ends", Log: c.log}
	c.audit.Probe = `SELECT (has_table_privilege(to_regclass('inbox_discards'), 'SELECT') AND has_table_privilege(to_regclass('inbox_discards'), 'INSERT')) IS TRUE`
	c.idle.least, c.retrier.wake = cmp.Or(options.IdleTimeout, 30*time.Second), make(chan struct{}, 1)
	c.held.records = map[digest]context.Context{}
	for _, result := range []string{resultApplied, resultDuplicate, resultFailed} {
		c.results.Add(0, options.Name, result)
	}
	return c
}

// Handle takes the value of one record: an event in JSON, bare or behind the header of Confluent's or Glue's serializer.
// Nil means that the record is applied, was applied before, or is stored as a dead letter, so its offset may be committed.
// After an error, deliver the record again before any later record of its partition.
// [WithOrigin] tells a dead letter where its record was read.
//
// A record that keeps failing is stored too, and retried in the background: by [Consumer.Run], or
// else by a goroutine that ends when no record waits or the pool is closed. The handler's context
// then has the values of ctx, unless another Consumer has taken the record over, as after a restart.
//
// A failing record is stored after 3 attempts or 3 s. It is stored at its first failure if it violates a
// foreign key, or if another aggregate is already being retried. An instance retries one aggregate at a
// time. A retry has as much time as the deadline of ctx gave, or else 5 minutes. When a retry is 5 s
// overdue, any Consumer of that Name that reads the type takes it over. A Consumer keeps the context
// values of 100,000 waiting records. After a restart without Run, retries resume with the first record
// that arrives.
//
// Glue's compression is undone, up to 8 MiB. An envelope in Avro or Protobuf is malformed. Identical
// malformed records share one dead letter.
//
// A correction has a new id, and the aggregate, version and epoch of a faulty event. It may arrive any
// number of versions later. If the faulty event is still retried, the correction is parked, and becomes
// stale if a retry succeeds. An event of a later epoch is no correction: it is applied as a fork, and
// sets the aggregate back to its version.
//
// A replay's stub for a quarantined event advances the aggregate's version, whatever the options are. It
// removes the event from the aggregate's queue, and the event is a duplicate from then on. Any producer
// of the topic can write a stub, so each stub is logged as a warning and counted.
func (c *Consumer[Tx]) Handle(ctx context.Context, value []byte) error {
	r := parse(value)
	r.origin = originOf(ctx)
	return c.handle(ctx, r)
}

func (c *Consumer[Tx]) handle(ctx context.Context, r *record) error {
	if r.aggregate == (aggregate{}) {
		return c.storeMalformed(ctx, r)
	}
	c.retrier.noteDeadline(ctx)
	queued, err := c.deliver(ctx, r)
	if err == nil && queued {
		err = c.drain(ctx, r.aggregate, delivery, true)
	}
	if exceptAside(err) != nil {
		return fmt.Errorf("inbox: %s: %w", r, err)
	}
	return nil
}
