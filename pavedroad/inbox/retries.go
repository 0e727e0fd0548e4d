package inbox

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

const (
	retryPoll  = 5 * time.Second // finds the aggregates that another instance has set aside
	retryPause = time.Second     // after an error of the database, and while a due retry is left to another Consumer
)

// A retrier is the state of the loops that retry the aggregates that have stepped aside.
type retrier struct {
	wake chan struct{}

	mu       sync.Mutex
	runs     int           // calls of Run in progress
	detached bool          // a loop runs without Run
	budget   time.Duration // the longest time that a caller's deadline gave to Handle
}

// noteDeadline lets retries have as much time as deliveries.
func (r *retrier) noteDeadline(ctx context.Context) {
	if deadline, ok := ctx.Deadline(); ok {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.budget = max(r.budget, time.Until(deadline))
	}
}

// startRetries makes sure that a loop runs. Without Run, one does for as long as an aggregate waits
// aside, or may be handed over.
func (c *Consumer[Tx]) startRetries(wake bool) {
	r := &c.retrier
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.runs == 0 && !r.detached {
		r.detached = true
		go c.retryLoop(context.Background(), r.detachedLoopEnds)
	} else if wake {
		retry.Wake(r.wake)
	}
}

func (r *retrier) detachedLoopEnds(idle bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.detached = r.runs == 0 && (!idle || len(r.wake) > 0)
	return !r.detached
}

func (r *retrier) addRuns(n int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.runs += n
}

// retryLoop is idle if no aggregate waits aside, or if the pool seems closed: for some rounds it
// has failed with errors that come from neither the server nor the network.
func (c *Consumer[Tx]) retryLoop(ctx context.Context, ends func(idle bool) bool) {
	const closedAfter = 3
	for refusals := 0; ctx.Err() == nil; {
		wait, waiting, err := c.retryDue(ctx)
		if refusals++; err == nil || driver.State(err) != "" || retry.Disconnected(err) || errors.Is(err, context.DeadlineExceeded) {
			refusals = 0
		}
		if err != nil && ctx.Err() == nil {
			c.log.Error("inbox: retrying failed", "error", err)
			wait, waiting = retryPause, refusals < closedAfter
		}
		if ends(!waiting) {
			return
		}
		sleep.UntilWoken(ctx, wait, c.retrier.wake)
	}
}

// retryDue drains the aggregates whose next attempt is due, and returns the time to the next round.
func (c *Consumer[Tx]) retryDue(ctx context.Context) (wait time.Duration, waiting bool, err error) {
	var list []asideAggregate
	listing, cancel := context.WithTimeout(ctx, c.idle.limit())
	defer cancel()
	err = c.own(listing, func(s session[Tx]) (err error) {
		if err = c.sweepHeld(listing, s); err == nil && s.migrated {
			list, err = c.listAside(listing, s.q)
		}
		waiting = len(list) > 0 || c.awaitsHandOver(s)
		return err
	})
	var due []aggregate
	wait = retryPoll
	for _, a := range list {
		if a.wait > 0 {
			wait = min(wait, a.wait)
			continue
		}
		if wait = min(wait, retryPause); len(a.head) == 0 || c.held.has(a.head) || -a.wait >= abandonedAfter {
			due = append(due, a.aggregate)
		}
	}
	if len(due) > 0 {
		renewing, stop := context.WithCancel(ctx)
		defer stop()
		go c.renewHeld(renewing)
	}
	for _, a := range due {
		err = cmp.Or(err, exceptAside(c.drain(ctx, a, schedule, false)))
	}
	return wait, waiting, err
}

// retryTimeout keeps a handler that waits for its context from holding up all other retries.
func (c *Consumer[Tx]) retryTimeout() time.Duration {
	c.retrier.mu.Lock()
	defer c.retrier.mu.Unlock()
	return cmp.Or(c.retrier.budget, 10*c.idle.limit())
}
