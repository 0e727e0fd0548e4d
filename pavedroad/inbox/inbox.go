// Package inbox gives a redelivered event one effect, and applies the events of an
// aggregate in order.
//
// [Consumer.Handle] records the event's id and runs the handler in one transaction. Commit
// the broker's offset only after Handle has returned nil, as pavedroad/franz does. A record
// that cannot be applied is stored as a [DeadLetter], and holds up its own aggregate only.
// Package inboxtest tests a consumer, and writes the evidence that the RFC's rules read.
package inbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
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
	// Types are the event types that the handler reads; empty means all. An event of another
	// type only advances its aggregate's version.
	Types []string
	// Validator, if set, validates the events that the handler reads, as a reader of the
	// latest schema that the Validator has. An invalid event becomes a dead letter.
	Validator *envelope.Validator
	// Retention is how long [Consumer.Run] keeps event ids. It must cover the topic's
	// retention.ms plus segment.ms. 0 means DefaultRetention.
	Retention time.Duration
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
}

// New returns a consumer. It panics if the options have no name or a negative retention.
//
// The handler writes its effect in tx, and neither commits nor rolls back. The event becomes
// a dead letter if the handler panics, or fails with a [Permanent] error, a
// json.UnmarshalTypeError, or an SQL error of class 22 (data exception) or 23 (constraint violation).
// Any other error is transient: the event is to be delivered again.
func New[Tx any](db pavedroad.DB[Tx], options Options, handler func(ctx context.Context, tx Tx, e *envelope.Envelope) error) *Consumer[Tx] {
	if options.Name == "" || options.Retention < 0 {
		panic("inbox: Options need a Name, and a Retention that is not negative")
	}
	options.Retention = cmp.Or(options.Retention, DefaultRetention)
	return &Consumer[Tx]{driver.DB[Tx](db), options, handler, cmp.Or(options.Logger, slog.Default()).With("consumer", options.Name)}
}

// Handle takes the value of one record: an event in JSON. Nil means that the record is
// applied, was applied before, or is stored as a dead letter, so its offset may be committed.
// After an error, deliver the record again before any later record of its partition.
func (c *Consumer[Tx]) Handle(ctx context.Context, value []byte) error {
	r := parse(value)
	if r.aggregate == (aggregate{}) {
		return c.storeMalformed(ctx, r)
	}
	var queued bool
	err := c.locked(ctx, r.aggregate, func(s *step[Tx]) (err error) {
		queued, err = s.receive(ctx, r)
		return err
	})
	if err == nil && queued {
		err = c.drain(ctx, r.aggregate)
	}
	if err != nil {
		return fmt.Errorf("inbox: %s: %w", r, err)
	}
	return nil
}

// Permanent marks a handler's error as one that a retry cannot cure. Permanent(nil) is nil.
func Permanent(err error) error {
	if err == nil {
		return nil
	}
	return permanentError{err}
}

type permanentError struct{ error }

func (e permanentError) Unwrap() error { return e.error }

func isPermanent(err error) bool {
	var state interface{ SQLState() string }
	if errors.As(err, &state) && (strings.HasPrefix(state.SQLState(), "22") || strings.HasPrefix(state.SQLState(), "23")) {
		return true
	}
	return errors.As(err, new(permanentError)) || errors.As(err, new(*json.UnmarshalTypeError))
}
