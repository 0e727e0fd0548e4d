package idempotency

import (
	"cmp"
	"context"
	"fmt"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

const (
	queueMigration = "idempotency/0003"
	// defaultAttempts take an hour with the default StuckAfter.
	defaultAttempts = 12

	sameScope = `(f.tenant_id, f.endpoint, f.idem_key) = (k.tenant_id, k.endpoint, k.idem_key)`
	// beyondResolver holds for an unfinished record k that the resolver never takes: it has expired,
	// or its handler has committed it without a lease.
	beyondResolver = `(k.expires_at <= now() OR k.locked_until IS NULL AND k.created_at < now() - interval '5 minutes')`
	markedQueued   = `EXISTS (SELECT FROM idempotency_failures f WHERE ` + sameScope + ` AND queued)`

	// $4 is the error or '', $5 the attempts to add, and $6 the seconds in which attempts count as one.
	upsertFailure = `INSERT INTO idempotency_failures AS f (tenant_id, endpoint, idem_key, last_error, attempts, counted_at)
		SELECT tenant_id, endpoint, idem_key, $4::text, $5::int, CASE WHEN $5::int > 0 THEN now() END FROM idempotency_keys` + byScope + unfinished + `
		ON CONFLICT (tenant_id, endpoint, idem_key) DO UPDATE SET last_error = coalesce(nullif(excluded.last_error, ''), f.last_error),
			attempts = f.attempts + excluded.attempts, counted_at = coalesce(excluded.counted_at, f.counted_at)
		WHERE $6::float8 = 0 OR (f.counted_at > now() - make_interval(secs => $6::float8)) IS NOT TRUE`
	// An attempt that still holds its lease has not failed yet.
	updateQueue = `WITH finished AS (
			DELETE FROM idempotency_failures f WHERE settled_at IS NULL
				AND NOT EXISTS (SELECT FROM idempotency_keys k WHERE ` + sameScope + unfinished + `)
		) UPDATE idempotency_failures f SET queued = true FROM idempotency_keys k
		WHERE ` + sameScope + unfinished + ` AND NOT queued AND attempts >= $1 AND locked_until <= now()`
)

func hasQueue() string { return `SELECT ` + retry.Usable("idempotency_failures") }

// noteAttempt counts an attempt of the resolver before it runs, so one that ends the process counts too.
// A client's retries and early attempts do not count: they would use up the attempts in seconds.
func (op *operation[Tx]) noteAttempt(ctx context.Context) { op.note(ctx, "", 1, 0) }

// noteError keeps the error of an attempt that may have had an effect.
func (op *operation[Tx]) noteError(ctx context.Context, cause error) {
	op.note(ctx, cause.Error(), 0, 0)
}

// noteUnreached counts a request that has reached no handler. It has taken no lease, so every
// process repeats it at each sweep, and only one in StuckAfter counts.
func (op *operation[Tx]) noteUnreached(ctx context.Context, cause error) {
	op.note(ctx, cause.Error(), 1, op.m.options.StuckAfter.Seconds())
}

func (op *operation[Tx]) note(ctx context.Context, text string, attempts int, seconds float64) {
	applied, err := op.m.queue.Applied(ctx, op.m.db.Pool())
	if applied {
		err = op.m.maintain(ctx, func(q driver.Querier) error {
			_, err := q.Exec(ctx, upsertFailure, op.tenant, op.endpoint, op.key, retry.Storable(text), attempts, seconds)
			return err
		})
	}
	if err != nil {
		op.log("a failure cannot be recorded", err)
	}
}

// enqueue hands the operations that have used up their attempts to people, and counts the queue.
func (m *Middleware[Tx]) enqueue(ctx context.Context) error {
	var queued int64
	err := m.maintain(ctx, func(q driver.Querier) error {
		condition := beyondResolver
		applied, err := m.queue.Applied(ctx, q)
		if applied {
			condition += ` OR ` + markedQueued
			_, err = q.Exec(ctx, updateQueue, cmp.Or(m.options.MaxAttempts, defaultAttempts))
		}
		if err != nil {
			return err
		}
		return driver.QueryRow(ctx, q, []any{&queued}, `SELECT count(*) FROM idempotency_keys k WHERE status = 'in_progress' AND (`+condition+`)`)
	})
	if err != nil {
		return fmt.Errorf("queueing stuck operations: %w", err)
	}
	m.counts.queued.Store(queued)
	return nil
}
