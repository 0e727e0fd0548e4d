package inbox

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
	"github.com/evctl/evctl/pavedroad/internal/tracing"
)

// maxRun bounds the locks of a transaction, and the work that its failure undoes.
const maxRun = 1000

// A Record is one record of a batch. Only Value is required.
type Record struct {
	Value       []byte
	Origin      Origin
	Traceparent string // the record's header of that name
}

// NewBatch is [New] with a handler that writes the effects of several events at once. The handler
// gets the events in the order of delivery, and an aggregate may have several among them. After an
// error it gets fewer, until the event that fails is alone. [DerivedKey] is not for such a handler.
func NewBatch[Tx any](db pavedroad.DB[Tx], options Options, handler func(ctx context.Context, tx Tx, events []*envelope.Envelope) error) *Consumer[Tx] {
	c := New(db, options, func(ctx context.Context, tx Tx, e *envelope.Envelope) error {
		return handler(ctx, tx, []*envelope.Envelope{e})
	})
	c.batchHandler = handler
	return c
}

// HandleBatch has the effects of calling [Consumer.Handle] for each record in turn, up to the first
// error. It returns the number of records before that error; their offsets may be committed.
//
// Consecutive records share a transaction while each is a duplicate or its aggregate's next event.
// So a setting that the handler changes in the transaction also holds for the following events, and the
// handler runs again for an event if a later one fails. Any other record gets a call of Handle.
//
// The events of a transaction also share now() and deferred constraints. A transaction that outlasts
// Options.IdleTimeout, or half of the time to the deadline of ctx, is repeated event by event. Instances
// lock aggregates in one order, but rows that several partitions write can deadlock. A deadlock costs
// the database's deadlock_timeout and a split of the batch.
func (c *Consumer[Tx]) HandleBatch(ctx context.Context, records []Record) (handled int, err error) {
	c.retrier.noteDeadline(ctx)
	items := make([]*item, len(records))
	for i, in := range records {
		r := parse(in.Value)
		r.origin = in.Origin
		items[i] = &item{record: r, traceparent: in.Traceparent, alone: r.defect != nil || r.isStub()}
	}
	for limit := maxRun; handled < len(items); {
		run := beforeAlone(items[handled:min(handled+limit, len(items))])
		if len(run) < 2 {
			next := items[handled]
			if err := c.handle(next.context(ctx), next.record); err != nil {
				return handled, err
			}
			handled, limit = handled+1, min(2*limit, maxRun)
			continue
		}
		limited, cancel := context.WithTimeout(ctx, c.runTimeout(ctx))
		n, err := c.applyRun(limited, run)
		late := limited.Err() != nil
		cancel()
		var failed itemError
		switch {
		case err == nil:
			handled, limit = handled+n, min(2*limit, maxRun)
			continue
		case ctx.Err() != nil:
			return handled, errors.Join(ctx.Err(), err)
		case late: // a slow handler makes progress only with a commit for each event
			for _, it := range items[handled:] {
				it.alone = true
			}
		case errors.As(err, &failed) && !driver.IsConflict(err):
			failed.item.alone = true
		default:
			limit = len(run) / 2
		}
		c.log.Debug("inbox: a batch is rolled back and split", "records", len(run), "error", err)
	}
	return handled, nil
}

// An item is a record in a call of HandleBatch.
type item struct {
	*record
	traceparent string
	alone       bool // it needs a step of its own
}

func (it *item) context(ctx context.Context) context.Context {
	return traceparent.With(ctx, it.traceparent)
}

func beforeAlone(items []*item) []*item {
	if i := slices.IndexFunc(items, func(it *item) bool { return it.alone }); i >= 0 {
		return items[:i]
	}
	return items
}

// An itemError is a handler's failure at one event.
type itemError struct {
	error
	item *item
}

func (e itemError) Unwrap() error { return e.error }

// runTimeout leaves half of the caller's time to the records of a run that fails.
func (c *Consumer[Tx]) runTimeout(ctx context.Context) time.Duration {
	if deadline, ok := ctx.Deadline(); ok {
		return min(c.idle.limit(), time.Until(deadline)/2)
	}
	return c.idle.limit()
}

// applyRun marks the items that need a step of their own, and commits those before the first of them.
func (c *Consumer[Tx]) applyRun(ctx context.Context, run []*item) (handled int, err error) {
	var fresh []planned
	err = c.transact(ctx, c.db, func(in session[Tx]) (err error) {
		s := &step[Tx]{Consumer: c, session: in}
		if fresh, err = s.plan(ctx, run); err != nil {
			return err
		}
		if err := s.claimAll(ctx, fresh); err != nil {
			return err
		}
		return s.callAll(ctx, slices.DeleteFunc(slices.Clone(fresh), func(p planned) bool { return !c.reads(p.event) }))
	})
	if err != nil {
		return 0, err
	}
	handled = len(beforeAlone(run))
	c.results.Add(int64(len(fresh)), c.options.Name, resultApplied)
	c.results.Add(int64(handled-len(fresh)), c.options.Name, resultDuplicate)
	return handled, nil
}

func (s *step[Tx]) callAll(ctx context.Context, list []planned) (err error) {
	if s.batchHandler == nil || len(list) == 0 {
		for _, p := range list {
			if err := ctx.Err(); err != nil {
				return err
			}
			if err := s.call(p.context(ctx), p.event); err != nil {
				return itemError{err, p.item}
			}
		}
		return nil
	}
	events, headers := make([]*envelope.Envelope, len(list)), make([]string, len(list))
	for i, p := range list {
		events[i], headers[i] = p.event, p.traceparent
	}
	ctx, end := tracing.ProcessBatch(ctx, s.options.Name, events, headers)
	defer func() { end(err) }()
	return s.guard(ctx, func() error { return s.batchHandler(ctx, s.tx, events) })
}
