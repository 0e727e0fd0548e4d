package idempotency

import (
	"context"
	"database/sql"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	pruneBatch = 1000
	// resolvers is the number of operations that one sweep resumes at once.
	resolvers = 4
	// maxInterval is the longest time between two runs of a background task.
	maxInterval = 30 * time.Second

	countStuck = `SELECT count(*) FILTER (WHERE age < interval '1 hour'), count(*) FILTER (WHERE age >= interval '1 hour' AND age < interval '1 day'),
		count(*) FILTER (WHERE age >= interval '1 day') FROM (SELECT now() - created_at AS age FROM idempotency_keys
			WHERE status = 'in_progress' AND created_at <= now() - make_interval(secs => $1)) AS stuck`
	// The order keeps operations that always fail from starving the others. $1 is StuckAfter.
	selectDue = `SELECT tenant_id, endpoint, idem_key FROM idempotency_keys k
		WHERE status = 'in_progress' AND expires_at > now() AND %s ORDER BY locked_until LIMIT 1000`
	isStuck       = `locked_until <= now() - make_interval(secs => $1)`
	hasAttempts   = ` AND NOT EXISTS (SELECT FROM idempotency_failures f WHERE ` + sameScope + ` AND attempts >= $2)`
	selectRequest = `SELECT request FROM idempotency_keys` + byScope

	// The day after the TTL covers clock skew: a deleted key is one that every process refuses
	// by its age. An opaque key has no age, so its row stays as a tombstone.
	pruneRecords = `WITH due AS (
			SELECT ctid, key_has_time FROM idempotency_keys WHERE status = 'completed' AND expires_at < now() - interval '1 day'
			LIMIT $1 FOR UPDATE SKIP LOCKED
		), deleted AS (
			DELETE FROM idempotency_keys WHERE ctid = ANY (ARRAY (SELECT ctid FROM due WHERE key_has_time)) AND key_has_time
				AND status = 'completed' AND expires_at < now() - interval '1 day'
		), tombstones AS (
			UPDATE idempotency_keys SET status = 'expired', response_code = NULL, response_headers = NULL, response_body = NULL, recovery_state = NULL
			WHERE ctid = ANY (ARRAY (SELECT ctid FROM due WHERE NOT key_has_time)) AND NOT key_has_time
				AND status = 'completed' AND expires_at < now() - interval '1 day'
		) SELECT count(*) FROM due`
)

// Run resumes stuck operations, queues those that keep failing, counts both, and prunes old records, until ctx ends. Then it
// waits for the handlers that it started and returns nil. It logs errors and tries again.
// Any number of processes may run it at once.
//
// The first recovery point stores the request's method, URL, body, Content-Type, Content-Encoding,
// Accept, Accept-Language and Traceparent. Completion erases them. The resolver's request has no other
// header. Under [http.StripPrefix] the resolver tries the client's path, and then the stripped path.
//
// A client's retries do not count towards Options.MaxAttempts. Without Options.Routes no attempt is
// counted, so an operation is queued only when its TTL ends. An unfinished operation is never pruned.
// Pruning erases the response of a key that is no UUIDv7, but keeps the row: deleting that row would let
// the key run again.
func (m *Middleware[Tx]) Run(ctx context.Context) error {
	interval := min(max(m.options.StuckAfter/2, time.Millisecond), maxInterval)
	var loops sync.WaitGroup
	for _, task := range []func(context.Context) error{m.resolve, m.enqueue, m.count, m.prune, m.pruneRecent} {
		loops.Go(func() { m.repeat(ctx, interval, task) })
	}
	if m.retriesEarly {
		early := newEarlyResolver(m)
		m.repeat(ctx, earlyInterval, early.sweep)
		early.attempts.Wait()
	}
	loops.Wait()
	return nil
}

// repeat runs a task until ctx ends, and backs off while the task fails.
func (m *Middleware[Tx]) repeat(ctx context.Context, interval time.Duration, task func(context.Context) error) {
	for wait := interval; ctx.Err() == nil; sleep.For(ctx, wait) {
		if err := task(ctx); err != nil && ctx.Err() == nil {
			m.options.Logger.Error("idempotency: a background task failed", "error", err)
			wait = min(2*wait, maxInterval)
		} else {
			wait = interval
		}
	}
}

func (m *Middleware[Tx]) count(ctx context.Context) error {
	var stuck [3]int64
	if err := driver.QueryRow(ctx, m.db.Pool(), []any{&stuck[0], &stuck[1], &stuck[2]}, countStuck, m.options.StuckAfter.Seconds()); err != nil {
		return fmt.Errorf("counting stuck operations: %w", err)
	}
	m.counts.stuck.Store(&stuck)
	return nil
}

func (m *Middleware[Tx]) prune(ctx context.Context) error {
	for pruned := pruneBatch; pruned == pruneBatch; {
		err := m.maintain(ctx, func(q driver.Querier) error { return driver.QueryRow(ctx, q, []any{&pruned}, pruneRecords, pruneBatch) })
		if err != nil {
			return fmt.Errorf("pruning: %w", err)
		}
	}
	return nil
}

// maintain runs the library's own statements at a level at which they make no request fail.
func (m *Middleware[Tx]) maintain(ctx context.Context, do func(driver.Querier) error) error {
	return m.db.At(sql.LevelReadCommitted).Transact(ctx, func(_ Tx, q driver.Querier) error { return do(q) })
}

// due returns the operations that meet an SQL condition, and that the resolver may resume.
func (m *Middleware[Tx]) due(ctx context.Context, condition string) (found []scope, err error) {
	if m.options.Routes == nil {
		return nil, nil
	}
	args := []any{m.options.StuckAfter.Seconds()}
	if applied, err := m.queue.Applied(ctx, m.db.Pool()); err != nil {
		return nil, err
	} else if applied && m.options.MaxAttempts > 0 {
		condition, args = condition+hasAttempts, append(args, m.options.MaxAttempts)
	}
	err = m.maintain(ctx, func(q driver.Querier) error {
		return q.Query(ctx, func(row driver.Row) error {
			var s scope
			err := row.Scan(&s.tenant, &s.endpoint, &s.key)
			found = append(found, s)
			return err
		}, fmt.Sprintf(selectDue, condition), args...)
	})
	if err != nil {
		return nil, fmt.Errorf("finding stuck operations: %w", err)
	}
	return found, nil
}

// resolve resumes the operations that have had no attempt for StuckAfter.
func (m *Middleware[Tx]) resolve(ctx context.Context) error {
	stuck, err := m.due(ctx, isStuck)
	if err != nil {
		return err
	}
	var group errgroup.Group
	group.SetLimit(resolvers)
	for _, s := range stuck {
		group.Go(func() error {
			if err := m.resend(ctx, s, m.options.StuckAfter); err != nil && ctx.Err() == nil {
				op := &operation[Tx]{m: m, scope: s}
				op.log("a stuck operation cannot be resumed", err)
				op.noteUnreached(ctx, err)
			}
			return nil
		})
	}
	return group.Wait()
}
