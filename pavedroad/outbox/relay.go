package outbox

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/meter"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// RelayOptions configure a Relay. The zero value holds the defaults.
type RelayOptions struct {
	// Sweep is the longest time between two reads of the outbox. The default is 1 s.
	Sweep time.Duration
	// PublishTimeout limits the wait for the acknowledgements of a batch. The database ends
	// the claim of a relay that is silent for three times as long. The default is 5 s.
	PublishTimeout time.Duration
	// Retries is the schedule of an event that keeps failing while the broker stores others.
	Retries pavedroad.RetryPolicy
	// RetryInterval is the time between attempts to publish dead letters. The default is 10 s.
	RetryInterval time.Duration
	// Logger receives failures and rejections. The default is slog.Default().
	Logger *slog.Logger
}

// A Relay moves events from the outbox to a broker. Any number of relays may share a
// database. Each uses up to three connections.
//
// Aggregates hash to 16 buckets. A relay claims the buckets of a batch with SKIP LOCKED, so one relay at
// a time publishes an aggregate. The claim ends with the relay's connection, and the batch is then
// published again. A relay keeps no position, so it finds a row that commits late. After a failure a copy
// of an event can follow newer events, but the first copies are in order.
//
// A relay sends an aggregate's next event only after the previous one is acknowledged, unless the publisher
// is an [OrderedPublisher]. That publisher gets an aggregate's first event of a batch, and then the rest
// together. The relay falls back to one event at a time for a batch or topic with a failure, and for six
// times RelayOptions.PublishTimeout after events that were sent together have failed.
//
// A commit wakes the relay with NOTIFY. PostgreSQL commits notifying transactions one at a time, so only
// one of several concurrent writers notifies. The relay finds the other rows by polling: 5 ms after any
// activity, and then at doubling intervals up to RelayOptions.Sweep. Behind a pooler, or with a driver
// other than pgx, the relay only polls.
//
// An event that fails twice while the broker stores others moves to outbox_dead_letters and is retried
// later. The later events of its aggregate follow it there. A failure uses up an attempt only if the
// broker has stored another event since the previous failure, and the error is no [pavedroad.Outage].
// While the broker stores nothing else, the event stays in the outbox, and each attempt may hold up a
// new event for RelayOptions.PublishTimeout.
//
// Topics with recent failures are sent after the others, in batches of their own. A topic or partition
// that does not answer holds up the relay once for PublishTimeout, and then for a tenth of that time in
// each batch that has new events for it. The [Publisher] must serve two calls at once, or a retry that
// hangs holds up the outbox.
type Relay struct {
	db        database
	publisher Publisher
	options   RelayOptions
	health    health
	parked    chan struct{} // wakes the retries
	searched  atomic.Int64  // when the relay last looked past a full list

	published, refused meter.Counter
}

// NewRelay returns a relay, which does nothing until it is run.
func NewRelay[Tx any](db pavedroad.DB[Tx], publisher Publisher, options RelayOptions) *Relay {
	options.Sweep = cmp.Or(options.Sweep, time.Second)
	options.PublishTimeout = cmp.Or(options.PublishTimeout, 5*time.Second)
	options.RetryInterval = cmp.Or(options.RetryInterval, 10*time.Second)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	return &Relay{
		db: databaseOf(driver.DB[Tx](db), 3*options.PublishTimeout, options.Logger), publisher: publisher, options: options, parked: make(chan struct{}, 1),
		health: health{timeout: options.PublishTimeout, suspects: map[int64]suspect{}, topics: map[int64]*sickTopic{}},
	}
}

const (
	minPoll    = 5 * time.Millisecond
	minBackoff = 100 * time.Millisecond
	maxBackoff = 5 * time.Second
	maxPause   = time.Second // after a pass that failed; healthy events may be waiting
)

// Run publishes events until ctx ends, and then returns nil. It outlasts failures of the
// database and the broker. An error means that the relay's arguments are invalid.
func (r *Relay) Run(ctx context.Context) error {
	if err := r.check(); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	defer background.Wait()
	defer cancel()
	wake := make(chan struct{}, 1)
	background.Go(func() { r.listen(ctx, wake) })
	background.Go(func() { r.retryLoop(ctx) })

	// Not every commit notifies, so polls follow all activity, at intervals that double up to the sweep.
	poll, backoff := minPoll, minBackoff
	for ctx.Err() == nil {
		p, err := r.pass(ctx, pending())
		if p.removed > 0 {
			poll, backoff = minPoll, minBackoff
		}
		if err == nil && poll >= r.options.Sweep { // the outbox of an old primary stays empty
			err = r.db.checkWritable(ctx)
		}
		switch {
		case err != nil:
			r.warn(ctx, "outbox: relaying failed", err)
			sleep.For(ctx, backoff)
			backoff = min(2*backoff, maxPause)
		case p.incomplete && p.removed == 0: // another relay is at work
			sleep.For(ctx, min(minBackoff, r.options.Sweep))
		case p.incomplete:
		case sleep.UntilWoken(ctx, min(poll, r.options.Sweep), wake):
			poll = minPoll
		default:
			poll = min(2*poll, r.options.Sweep)
		}
	}
	return nil
}

func (r *Relay) check() error {
	if r.publisher == nil {
		return errors.New("outbox: the publisher is nil")
	}
	if o := r.options; min(o.Sweep, o.PublishTimeout, o.RetryInterval) < 0 || !retry.Policy(o.Retries).Valid() {
		return errors.New("outbox: a value in RelayOptions is negative")
	}
	return nil
}

// listen signals commits on wake, if the driver can listen.
func (r *Relay) listen(ctx context.Context, wake chan<- struct{}) {
	for backoff := minBackoff; ctx.Err() == nil; backoff = min(2*backoff, maxBackoff) {
		err := r.db.listen(ctx, channel, func(string) {
			backoff = minBackoff
			retry.Wake(wake)
		})
		if errors.Is(err, errors.ErrUnsupported) {
			return
		}
		r.warn(ctx, "outbox: listening for commits failed", err)
		sleep.For(ctx, backoff)
	}
}

func (r *Relay) warn(ctx context.Context, message string, err error) {
	if err != nil && ctx.Err() == nil {
		r.options.Logger.WarnContext(ctx, message, "error", err)
	}
}
