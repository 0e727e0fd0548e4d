package outbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// RelayOptions configure a Relay. The zero value holds the defaults.
type RelayOptions struct {
	// Sweep is the longest time between two reads of the outbox. The default is 1 s.
	Sweep time.Duration
	// PublishTimeout limits the wait for the acknowledgements of a batch. The database ends
	// the claim of a relay that is silent for three times as long. The default is 5 s.
	PublishTimeout time.Duration
	// RetryInterval is the time between attempts to publish dead letters. The default is 10 s.
	RetryInterval time.Duration
	// Logger receives failures and rejections. The default is slog.Default().
	Logger *slog.Logger
}

// A Relay moves events from the outbox to a broker. Any number of relays may share a
// database. Each uses up to three connections.
type Relay struct {
	db        database
	publisher Publisher
	options   RelayOptions
}

// NewRelay returns a relay, which does nothing until it is run.
func NewRelay[Tx any](db pavedroad.DB[Tx], publisher Publisher, options RelayOptions) *Relay {
	options.Sweep = cmp.Or(options.Sweep, time.Second)
	options.PublishTimeout = cmp.Or(options.PublishTimeout, 5*time.Second)
	options.RetryInterval = cmp.Or(options.RetryInterval, 10*time.Second)
	options.Logger = cmp.Or(options.Logger, slog.Default())
	return &Relay{databaseOf(driver.DB[Tx](db), 3*options.PublishTimeout), publisher, options}
}

const (
	minPoll    = 5 * time.Millisecond
	minBackoff = 100 * time.Millisecond
	maxBackoff = 5 * time.Second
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
	background.Go(func() {
		for sleep(ctx, r.options.RetryInterval, nil); ctx.Err() == nil; sleep(ctx, r.options.RetryInterval, nil) {
			r.warn(ctx, "outbox: retrying dead letters failed", r.Retry(ctx))
		}
	})

	// Not every commit notifies, so polls follow all activity, at intervals that double up to the sweep.
	poll, backoff := minPoll, minBackoff
	for ctx.Err() == nil {
		p, err := r.pass(ctx, pending())
		if p.removed > 0 {
			poll, backoff = minPoll, minBackoff
		}
		switch {
		case err != nil:
			r.warn(ctx, "outbox: relaying failed", err)
			sleep(ctx, backoff, nil)
			backoff = min(2*backoff, maxBackoff)
		case p.incomplete && p.removed == 0: // another relay is at work
			sleep(ctx, min(minBackoff, r.options.Sweep), nil)
		case p.incomplete:
		case sleep(ctx, min(poll, r.options.Sweep), wake):
			poll = minPoll
		default:
			poll = min(2*poll, r.options.Sweep)
		}
	}
	return nil
}

// Retry tries to publish the dead letters now, in order for each aggregate, as Run does at
// each RetryInterval. An event that is rejected again stays a dead letter, which is no error.
// Retry leaves the work to another relay that is already doing it.
func (r *Relay) Retry(ctx context.Context) error {
	if err := r.check(); err != nil {
		return err
	}
	for from := deadLetters(listFirstDeadLetters); ; from = deadLetters(listUnblockedDeadLetters) {
		p, err := r.pass(ctx, from)
		if err != nil {
			return fmt.Errorf("outbox: %w", err)
		}
		if p.removed == 0 {
			return nil
		}
	}
}

func (r *Relay) check() error {
	if r.publisher == nil {
		return errors.New("outbox: the publisher is nil")
	}
	if o := r.options; min(o.Sweep, o.PublishTimeout, o.RetryInterval) < 0 {
		return errors.New("outbox: a duration in RelayOptions is negative")
	}
	return nil
}

// listen signals commits on wake, if the driver can listen.
func (r *Relay) listen(ctx context.Context, wake chan<- struct{}) {
	for backoff := minBackoff; ctx.Err() == nil; backoff = min(2*backoff, maxBackoff) {
		err := r.db.listen(ctx, channel, func(string) {
			backoff = minBackoff
			select {
			case wake <- struct{}{}:
			default:
			}
		})
		if errors.Is(err, errors.ErrUnsupported) {
			return
		}
		r.warn(ctx, "outbox: listening for commits failed", err)
		sleep(ctx, backoff, nil)
	}
}

func (r *Relay) warn(ctx context.Context, message string, err error) {
	if err != nil && ctx.Err() == nil {
		r.options.Logger.WarnContext(ctx, message, "error", err)
	}
}

// sleep waits for d, the end of ctx or a signal on wake, and reports whether it was the signal.
func sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	select {
	case <-wake:
		return true
	case <-ctx.Done():
	case <-time.After(d):
	}
	return false
}
