package outbox

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// An aggregate that steps aside moves its events to outbox_dead_letters, where a relay of any
// release keeps them in order. Only a dead letter has a reason there.
const (
	ofRetry = ` FROM outbox_dead_letters WHERE (aggregatetype, aggregateid) = (r.aggregatetype, r.aggregateid) ORDER BY aggregatetype, aggregateid, seq`

	// The event that fails is sent alone. The row of outbox_retries outlasts it, and keeps the rest flowing.
	listDue = `SELECT ` + entryColumns + ` FROM (SELECT d.* FROM outbox_retries r,
		LATERAL (SELECT seq, reason` + ofRetry + ` LIMIT 1) head,
		LATERAL (SELECT seq, topic, aggregatetype, aggregateid, payload` + ofRetry + ` LIMIT CASE WHEN head.seq = r.seq THEN 1 ELSE 1000 END) d
		WHERE next_attempt_at <= now() AND head.reason IS NULL) due ORDER BY seq LIMIT 50000`
	unlessWaiting = ` AND NOT EXISTS (SELECT FROM outbox_retries r
		WHERE (r.aggregatetype, r.aggregateid) = (d.aggregatetype, d.aggregateid) AND next_attempt_at > now())`
	isRetrying = `(SELECT reason IS NULL` + ofRetry + ` LIMIT 1) IS TRUE`

	deleteFinishedRetries = `DELETE FROM outbox_retries WHERE (aggregatetype, aggregateid) IN (
		SELECT aggregatetype, aggregateid FROM outbox_retries r WHERE NOT ` + isRetrying + ` FOR UPDATE SKIP LOCKED)`

	selectHistories = `SELECT d.seq, attempts, extract(epoch FROM clock_timestamp() - failing_since)::float8
		FROM outbox_dead_letters d JOIN outbox_retries r USING (aggregatetype, aggregateid, seq) WHERE d.seq = ANY ($1::text::bigint[])`
	storeRetries = `INSERT INTO outbox_retries (aggregatetype, aggregateid, seq, attempts, last_error, failing_since, next_attempt_at)
		SELECT kind, id, seq, attempts, reason, clock_timestamp() - make_interval(secs => seconds), clock_timestamp() + make_interval(secs => wait)
		FROM json_to_recordset($1::text::json) AS f(kind text, id text, seq bigint, attempts int, reason text, seconds float8, wait float8)
		ON CONFLICT (aggregatetype, aggregateid) DO UPDATE SET seq = excluded.seq, attempts = excluded.attempts,
			last_error = excluded.last_error, failing_since = excluded.failing_since, next_attempt_at = excluded.next_attempt_at`
)

// schedule stores the next attempt of events that have stepped aside, and returns those that have none left.
func (r *Relay) schedule(ctx context.Context, q driver.Querier, failures []failure) (dead []failure, err error) {
	if len(failures) == 0 {
		return nil, nil
	}
	histories, seqs := map[int64]retry.History{}, make([]int64, len(failures))
	for i, f := range failures {
		seqs[i] = f.seq
	}
	err = q.Query(ctx, func(row driver.Row) error {
		var seq int64
		var h retry.History
		err := row.Scan(&seq, &h.Attempts, &h.Seconds)
		histories[seq] = h
		return err
	}, selectHistories, driver.Array(seqs))
	if err != nil {
		return nil, err
	}
	var rows []map[string]any
	for _, f := range failures {
		v := retry.Policy(r.options.Retries).Judge(histories[f.seq], f.err, f.proven)
		if v.Dead {
			f.err, v.Wait = errors.New(v.Reason), 0
			dead = append(dead, f)
		}
		rows = append(rows, map[string]any{"kind": f.aggregateType, "id": f.Key, "seq": f.seq,
			"attempts": v.Attempts, "reason": v.Reason, "seconds": v.Seconds, "wait": v.Wait.Seconds()})
	}
	text, err := json.Marshal(rows)
	if err == nil {
		_, err = q.Exec(ctx, storeRetries, string(text))
	}
	return dead, err
}

// retryLoop publishes what has left the outbox, so that no slow retry holds up the outbox.
func (r *Relay) retryLoop(ctx context.Context) {
	poll, round := r.options.Sweep, time.Now().Add(r.options.RetryInterval)
	for {
		if sleep.UntilWoken(ctx, min(poll, time.Until(round)), r.parked) {
			poll = minPoll
		}
		if ctx.Err() != nil {
			return
		}
		if time.Now().After(round) {
			r.health.forget(10*time.Minute + 2*max(r.options.Retries.MaxBackoff, r.options.RetryInterval))
			r.warn(ctx, "outbox: pruning failed", r.prune(ctx))
			r.warn(ctx, "outbox: retrying dead letters failed", r.retryDeadLetters(ctx, unlessWaiting))
			round = time.Now().Add(r.options.RetryInterval)
		}
		p, err := r.pass(ctx, deadLetters("", listDue))
		r.warn(ctx, "outbox: retrying failed", err)
		if poll = min(2*poll, r.options.Sweep); p.removed > 0 || p.scheduled > 0 {
			poll = minPoll
		}
	}
}

func (r *Relay) prune(ctx context.Context) error {
	err := r.db.transact(ctx, func(ctx context.Context, s session) (err error) {
		if s.migrated {
			_, err = s.Exec(ctx, deleteFinishedRetries)
		}
		return err
	})
	return cmp.Or(err, r.db.pruneEventIDs(ctx))
}

// Retry tries to publish the dead letters and the parked aggregates now, in order
// for each aggregate. An event that is rejected again stays a dead letter, which is no error.
// Retry leaves the work to another relay that is already doing it.
func (r *Relay) Retry(ctx context.Context) error {
	if err := r.check(); err != nil {
		return err
	}
	if err := cmp.Or(r.retryDeadLetters(ctx, ""), ctx.Err()); err != nil {
		return fmt.Errorf("outbox: %w", err)
	}
	return nil
}

// retryDeadLetters takes a further condition for migrated tables.
func (r *Relay) retryDeadLetters(ctx context.Context, condition string) (first error) {
	for list := listFirstDeadLetters; ; list = listUnblockedDeadLetters {
		p, err := r.pass(ctx, deadLetters(fmt.Sprintf(list, ""), fmt.Sprintf(list, condition)))
		if first = cmp.Or(first, err); p.removed == 0 {
			return first
		}
	}
}
