package idempotency

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	statusInProgress = "in_progress"
	statusCompleted  = "completed"
	statusExpired    = "expired"
)

const (
	byScope = ` WHERE tenant_id = $1 AND endpoint = $2 AND idem_key = $3`
	// byOwner is the fence: it matches nothing after a takeover.
	byOwner = byScope + ` AND version = $4 AND status = 'in_progress'`

	// The primary key decides who runs. The advisory lock only keeps a copy from waiting for
	// the first request's commit. The timeout frees the key if the process freezes or is cut off.
	insertRecord = `INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at)
		SELECT $1::text, $2::text, $3::text, $4::bytea, $5::boolean, now() + make_interval(secs => $6)
		WHERE pg_try_advisory_xact_lock($7) AND set_config('idle_in_transaction_session_timeout', $8, true) IS NOT NULL
		ON CONFLICT DO NOTHING`
	selectRecord = `SELECT fingerprint, CASE WHEN expires_at < now() THEN 'expired' ELSE status END,
		coalesce(locked_until <= clock_timestamp(), false),
		coalesce(response_code, 0), coalesce(response_headers, ''), response_body FROM idempotency_keys` + byScope
	// lockRecord must not update: insertRecord waits for an uncommitted update, but not for a lock.
	lockRecord = `SELECT set_config('idle_in_transaction_session_timeout', $5, true) FROM idempotency_keys` + byOwner + ` FOR UPDATE`
	// A record that a handler committed by itself has no lease. It is never taken over, as its writes would repeat.
	takeOverRecord = `UPDATE idempotency_keys SET version = version + 1, locked_until = clock_timestamp() + make_interval(secs => $4)` + byScope + `
		AND EXISTS (SELECT FROM idempotency_keys` + byScope + ` AND status = 'in_progress'
			AND locked_until <= clock_timestamp() - make_interval(secs => $5) FOR UPDATE SKIP LOCKED)
		RETURNING version, recovery_point, recovery_state`
	checkpointRecord = `UPDATE idempotency_keys SET recovery_point = $5, recovery_state = $6, request = coalesce(request, $7),
		locked_until = clock_timestamp() + make_interval(secs => $8)` + byOwner
	completeRecord = `UPDATE idempotency_keys SET status = 'completed', response_code = $5, response_headers = $6, response_body = $7,
		locked_until = NULL, recovery_state = NULL, request = NULL` + byOwner
	endRecordLease = `UPDATE idempotency_keys SET locked_until = clock_timestamp()` + byOwner + ` AND locked_until IS NOT NULL`
)

// A record is what an earlier request left. The fingerprint is nil if it has not committed.
type record struct {
	fingerprint []byte
	status      string
	leaseEnded  bool
	response    response
}

// insert leaves a transaction open with the operation's record, or returns the existing record.
func (op *operation[Tx]) insert(ctx context.Context) (*record, error) {
	if err := op.begin(ctx); err != nil {
		return nil, err
	}
	q := op.m.db.In(op.tx)
	_, dated := keyTime(op.key)
	inserted, err := q.Exec(ctx, insertRecord, op.tenant, op.endpoint, op.key, op.fingerprint, dated, op.m.options.TTL.Seconds(), op.lockID(), op.idleTimeout())
	if err == nil && inserted == 1 {
		op.version = 1
		op.m.uncommitted.Store(op.scope, op)
		return nil, nil
	}
	defer op.rollback(ctx)
	if err != nil {
		return nil, err
	}
	r := &record{status: statusInProgress}
	var header string
	err = driver.QueryRow(ctx, q, []any{&r.fingerprint, &r.status, &r.leaseEnded, &r.response.status, &header, &r.response.body},
		selectRecord, op.tenant, op.endpoint, op.key)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return nil, err
	}
	values, err := url.ParseQuery(header)
	r.response.header = http.Header(values)
	return r, err
}

// idleTimeout is in milliseconds. It exceeds the lease, so that a live handler ends first.
func (op *operation[Tx]) idleTimeout() string {
	return strconv.FormatInt(min((op.m.options.Lease+time.Second).Milliseconds(), 1<<31-1), 10)
}

// takeOver acquires a record whose lease ended at least idle ago.
func (op *operation[Tx]) takeOver(ctx context.Context, idle time.Duration) error {
	err := driver.QueryRow(ctx, op.m.db.Pool(), []any{&op.version, &op.point, &op.state},
		takeOverRecord, op.tenant, op.endpoint, op.key, op.m.options.Lease.Seconds(), idle.Seconds())
	if errors.Is(err, sql.ErrNoRows) {
		return ErrTakenOver
	}
	op.committed = err == nil
	return err
}

// ensureTx opens the transaction that follows a recovery point. Its lock defers any takeover.
func (op *operation[Tx]) ensureTx(ctx context.Context) error {
	if op.open {
		return nil
	}
	if err := op.begin(ctx); err != nil {
		return err
	}
	err := driver.QueryRow(ctx, op.m.db.In(op.tx), []any{new(string)}, lockRecord, op.tenant, op.endpoint, op.key, op.version, op.idleTimeout())
	if errors.Is(err, sql.ErrNoRows) {
		return ErrTakenOver
	}
	return err
}

func (op *operation[Tx]) checkpoint(ctx context.Context, point string, state any) error {
	if point == "" {
		return errors.New("idempotency: a recovery point needs a name")
	}
	encoded, err := json.Marshal(state)
	if err != nil {
		return fmt.Errorf("idempotency: the state of recovery point %q: %w", point, err)
	}
	var request []byte
	if !op.committed {
		if request, err = encodeRequest(op.request, op.body); err != nil {
			return err
		}
	}
	if err := op.commit(ctx, checkpointRecord, point, encoded, request, op.m.options.Lease.Seconds()); err != nil {
		return err
	}
	op.point, op.state = point, encoded
	op.lease.Reset(op.m.options.Lease)
	return nil
}

func (op *operation[Tx]) complete(ctx context.Context, r *response) error {
	err := op.commit(ctx, completeRecord, r.status, r.storedHeader(), r.body)
	if r.status < 400 || !aborted(err) {
		return err
	}
	// The handler turned a failed statement, such as a unique violation, into a refusal.
	op.rollback(ctx)
	if !op.committed {
		if other, err := op.insert(ctx); err != nil {
			return err
		} else if other != nil {
			return ErrTakenOver
		}
	}
	return op.commit(ctx, completeRecord, r.status, r.storedHeader(), r.body)
}

// aborted reports whether an earlier statement of the transaction failed.
func aborted(err error) bool {
	var state interface{ SQLState() string }
	return errors.As(err, &state) && state.SQLState() == "25P02"
}

// commit updates the record, if the operation still owns it, and commits the transaction.
func (op *operation[Tx]) commit(ctx context.Context, update string, args ...any) error {
	if err := op.ensureTx(ctx); err != nil {
		return err
	}
	tx := op.m.db.In(op.tx)
	updated, err := tx.Exec(ctx, update, append([]any{op.tenant, op.endpoint, op.key, op.version}, args...)...)
	if err != nil {
		return err
	}
	if updated == 0 {
		return ErrTakenOver
	}
	op.closeTx()
	op.committed = true
	return tx.Commit(ctx)
}

// endLease lets the next retry resume at once.
func (op *operation[Tx]) endLease(ctx context.Context) error {
	_, err := op.m.db.Pool().Exec(ctx, endRecordLease, op.tenant, op.endpoint, op.key, op.version)
	return err
}

func (op *operation[Tx]) begin(ctx context.Context) (err error) {
	op.tx, err = op.m.db.Begin(ctx)
	op.open = err == nil
	return err
}

func (op *operation[Tx]) rollback(ctx context.Context) {
	if op.open {
		op.closeTx()
		op.m.db.In(op.tx).Rollback(ctx) // a failure closes the connection, which also rolls back
	}
}

func (op *operation[Tx]) closeTx() {
	op.open = false
	op.m.uncommitted.CompareAndDelete(op.scope, op)
}
