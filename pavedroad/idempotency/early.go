package idempotency

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	earlyInterval = time.Second
	// minBackoff lets a client that follows Retry-After go first.
	minBackoff = 2 * time.Second

	// isDueEarly is the rule of pavedroad.RetryPolicy: wait as long as the operation has been failing.
	// After the first attempt, which may have used up a whole lease, the wait is minBackoff.
	// The rule is in SQL because a killed attempt cannot store the time of the next attempt.
	isDueEarly = `NOT ` + isStuck + ` AND now() - locked_until >=
		greatest(make_interval(secs => %g), CASE WHEN version > 1 THEN locked_until - created_at END)`
)

// An earlyResolver resumes operations whose back-off is shorter than StuckAfter. Its attempts do not
// count towards MaxAttempts, and do not wait behind operations that have been failing for long.
type earlyResolver[Tx any] struct {
	m        *Middleware[Tx]
	attempts errgroup.Group
	// unreached holds, for maxInterval, the scopes whose request has reached no handler. The record
	// stays due, since another process may have the route.
	unreached sync.Map
}

func newEarlyResolver[Tx any](m *Middleware[Tx]) *earlyResolver[Tx] {
	r := &earlyResolver[Tx]{m: m}
	r.attempts.SetLimit(resolvers)
	return r
}

// sweep starts the attempts that are due. It does not wait for their end, so one slow call delays no other.
func (r *earlyResolver[Tx]) sweep(ctx context.Context) error {
	due, err := r.m.due(ctx, fmt.Sprintf(isDueEarly, minBackoff.Seconds()))
	for _, s := range due {
		if _, skip := r.unreached.Load(s); skip {
			continue
		}
		r.attempts.Go(func() error {
			if err := r.m.resend(ctx, s, minBackoff); err != nil && ctx.Err() == nil {
				op := &operation[Tx]{m: r.m, scope: s}
				op.log("a stuck operation cannot be resumed", err)
				r.unreached.Store(s, true)
				time.AfterFunc(maxInterval, func() { r.unreached.Delete(s) })
			}
			return nil
		})
	}
	return err
}
