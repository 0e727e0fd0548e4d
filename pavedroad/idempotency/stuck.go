package idempotency

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// ErrRefused means that [Retry] or [Settle] has changed nothing, because of the operation's state.
var ErrRefused = errors.New("idempotency: refused")

// An OperationID names an operation.
type OperationID struct {
	Tenant    string `json:"tenant"`
	Operation string `json:"operation"`
	Key       string `json:"key"`
}

// A StuckOperation is unfinished after a possible effect, or was so until a person settled it.
type StuckOperation struct {
	OperationID
	// Queued means that the operation waits for a person: the resolver has used up its attempts, or
	// cannot resume it.
	Queued        bool            `json:"queued"`
	Attempts      int             `json:"attempts"`   // that count towards Options.MaxAttempts, since the last Retry
	LastError     string          `json:"last_error"` // empty if no attempt has lived to report one
	RecoveryPoint string          `json:"recovery_point"`
	RecoveryState json.RawMessage `json:"recovery_state,omitzero"` // until the record is pruned
	CreatedAt     time.Time       `json:"created_at,omitzero"`
	ExpiresAt     time.Time       `json:"expires_at,omitzero"`
	SettledBy     string          `json:"settled_by,omitzero"`
	SettledWhy    string          `json:"settled_why,omitzero"`
	SettledAt     time.Time       `json:"settled_at,omitzero"`
	// Version is that of the handler that began the operation: see [Middleware.Version]. It is 0 without a RecoveryState.
	Version int `json:"version,omitzero"`
}

// Stuck returns the unfinished operations, oldest first, except those whose first attempt is still
// running. Without the migration idempotency/0003 they have no attempts and no error.
func Stuck[Tx any](ctx context.Context, db pavedroad.DB[Tx]) ([]StuckOperation, error) {
	q, failures := driver.DB[Tx](db).Pool(), `idempotency_failures`
	if err := needQueue(ctx, q); errors.Is(err, ErrRefused) {
		failures = `(SELECT '' AS tenant_id, '' AS endpoint, '' AS idem_key, 0 AS attempts, '' AS last_error, false AS queued,
			'' AS settled_by, '' AS settled_why, now() AS settled_at WHERE false)`
	} else if err != nil {
		return nil, err
	}
	return listOperations(ctx, q, `(queued OR `+beyondResolver+`) IS TRUE FROM idempotency_keys k LEFT JOIN `+failures+` f USING (tenant_id, endpoint, idem_key)
		WHERE status = 'in_progress' AND (version > 1 OR last_error <> '' OR locked_until <= now() OR `+beyondResolver+`) ORDER BY created_at`)
}

// Settled returns the operations that people have settled, in that order. These records are never pruned.
func Settled[Tx any](ctx context.Context, db pavedroad.DB[Tx]) ([]StuckOperation, error) {
	q := driver.DB[Tx](db).Pool()
	if err := needQueue(ctx, q); err != nil {
		return nil, err
	}
	return listOperations(ctx, q, `false FROM idempotency_failures f LEFT JOIN idempotency_keys k USING (tenant_id, endpoint, idem_key)
		WHERE settled_at IS NOT NULL ORDER BY settled_at`)
}

// A record without a lease shows its cause even if no attempt has lived to report it.
const lastError = `coalesce(nullif(last_error, ''), CASE WHEN status = 'in_progress' AND locked_until IS NULL THEN '` + ownCommit + `' END, '')`

// listOperations takes the rest of a statement: from the value of Queued to the first column of the order.
func listOperations(ctx context.Context, q driver.Querier, rest string) ([]StuckOperation, error) {
	list := []StuckOperation{}
	err := q.Query(ctx, func(row driver.Row) error {
		var o StuckOperation
		var created, expires, settled sql.NullTime
		err := row.Scan(&o.Tenant, &o.Operation, &o.Key, &o.Attempts, &o.LastError, &o.RecoveryPoint, (*[]byte)(&o.RecoveryState),
			&created, &expires, &o.SettledBy, &o.SettledWhy, &settled, &o.Queued)
		o.CreatedAt, o.ExpiresAt, o.SettledAt = created.Time.UTC(), expires.Time.UTC(), settled.Time.UTC()
		if o.RecoveryState != nil {
			o.Version = journalOf(o.RecoveryPoint, o.RecoveryState).version
		}
		list = append(list, o)
		return err
	}, `SELECT tenant_id, endpoint, idem_key, coalesce(attempts, 0), `+lastError+`, coalesce(recovery_point, ''), recovery_state,
		created_at, expires_at, coalesce(settled_by, ''), coalesce(settled_why, ''), settled_at, `+rest+`, 1, 2, 3`)
	if err != nil {
		return nil, fmt.Errorf("idempotency: listing operations: %w", err)
	}
	return list, nil
}

// needQueue ignores the role's rights: the statement that lacks one names it.
func needQueue(ctx context.Context, q driver.Querier) error {
	var applied bool
	if err := driver.QueryRow(ctx, q, []any{&applied}, `SELECT to_regclass('idempotency_failures') IS NOT NULL`); err != nil || applied {
		return err
	}
	return fmt.Errorf("%w: the database lacks migration %s; see evctl pavedroad sql idempotency --database URL", ErrRefused, queueMigration)
}

// Retry takes an operation out of the queue with all its attempts, and has a running resolver with Options.Routes
// resume it within 30 seconds. It refuses one that has expired, since a callee may have forgotten its derived keys.
func Retry[Tx any](ctx context.Context, db pavedroad.DB[Tx], id OperationID) error {
	return withIdle(ctx, db, id, func(q driver.Querier, expired, leased bool) error {
		switch {
		case expired:
			return fmt.Errorf("%w: the key has expired, so a callee may repeat its effect; settle the operation", ErrRefused)
		case !leased:
			return fmt.Errorf("%w: the handler has committed by itself, so its writes would repeat; settle the operation", ErrRefused)
		}
		_, err := q.Exec(ctx, `UPDATE idempotency_keys SET locked_until = to_timestamp(0)`+byScope, id.Tenant, id.Operation, id.Key)
		if err == nil {
			err = needQueue(ctx, q)
		}
		if errors.Is(err, ErrRefused) {
			return nil // there is no count to reset
		} else if err == nil {
			_, err = q.Exec(ctx, `UPDATE idempotency_failures SET attempts = 0, counted_at = NULL, queued = false`+byScope, id.Tenant, id.Operation, id.Key)
		}
		return err
	})
}

// A Settlement is a person's decision on an operation.
type Settlement struct {
	By, Why string // required
	// Status and Body, which is JSON or empty, become the stored response. The status must be one that
	// a handler could store. Without a status the key expires, and a client's retry gets 422.
	// A key that has expired already takes no status.
	Status int
	Body   []byte
}

// Check returns what is wrong with the settlement, or nil.
func (s Settlement) Check() error {
	switch {
	case strings.TrimSpace(s.By) == "" || strings.TrimSpace(s.Why) == "":
		return errors.New("a settlement needs a name and a reason")
	case s.Status != 0 && (s.Status < 200 || !final(s.Status, nil)):
		return fmt.Errorf("the status %d is not the outcome of an operation; want one such as 200, 201, 402 or 422", s.Status)
	case len(s.Body) > 0 && (s.Status == 0 || !json.Valid(s.Body)):
		return errors.New("a body must be JSON, and needs a status")
	}
	return nil
}

// Settle ends an operation without its handler. No attempt can commit afterwards, and none is started.
// The stored request is erased, and [Settled] has the last recovery state. Settle changes no table of the service.
//
// Settle and [Retry] refuse an operation on which an attempt is working. After the TTL every retry gets
// 422, so Settle refuses a response. If the settlement has a response, the recovery state is erased when
// the record is pruned.
func Settle[Tx any](ctx context.Context, db pavedroad.DB[Tx], id OperationID, s Settlement) error {
	if err := s.Check(); err != nil {
		return fmt.Errorf("idempotency: %w", err)
	}
	stored := response{header: http.Header{}}
	if len(s.Body) > 0 {
		stored.header.Set("Content-Type", "application/json")
	}
	return withIdle(ctx, db, id, func(q driver.Querier, expired, _ bool) error {
		if err := needQueue(ctx, q); err != nil {
			return err
		} else if expired && s.Status != 0 {
			return fmt.Errorf("%w: the key has expired, so no client would get the status; settle the operation without one", ErrRefused)
		}
		_, err := q.Exec(ctx, `WITH ended AS (
				UPDATE idempotency_keys SET status = CASE WHEN $4::int = 0 THEN 'expired' ELSE 'completed' END, version = version + 1,
					response_code = nullif($4::int, 0), response_headers = $5, response_body = $6, locked_until = clock_timestamp(), request = NULL`+byScope+`
			) INSERT INTO idempotency_failures (tenant_id, endpoint, idem_key, settled_by, settled_why, settled_at) VALUES ($1, $2, $3, $7, $8, now())
			ON CONFLICT (tenant_id, endpoint, idem_key) DO UPDATE
			SET queued = false, settled_by = excluded.settled_by, settled_why = excluded.settled_why, settled_at = excluded.settled_at`,
			id.Tenant, id.Operation, id.Key, s.Status, stored.storedHeader(), s.Body, retry.Storable(s.By), retry.Storable(s.Why))
		return err
	})
}

// withIdle calls do under the lock of an unfinished operation that no attempt is working on.
func withIdle[Tx any](ctx context.Context, db pavedroad.DB[Tx], id OperationID, do func(q driver.Querier, expired, leased bool) error) error {
	return driver.DB[Tx](db).At(sql.LevelReadCommitted).Transact(ctx, func(_ Tx, q driver.Querier) error {
		if _, err := q.Exec(ctx, `SET LOCAL lock_timeout = '2s'`); err != nil {
			return err
		}
		var status string
		var expired, leased, running bool
		err := driver.QueryRow(ctx, q, []any{&status, &expired, &leased, &running}, `SELECT status, expires_at <= now(), locked_until IS NOT NULL,
			(locked_until > clock_timestamp()) IS TRUE FROM idempotency_keys`+byScope+` FOR UPDATE`, id.Tenant, id.Operation, id.Key)
		switch {
		case errors.Is(err, sql.ErrNoRows):
			return fmt.Errorf("%w: there is no such operation", ErrRefused)
		case running || driver.State(err) == "55P03":
			return fmt.Errorf("%w: an attempt or another operator is working on the operation; try again when the lease has ended", ErrRefused)
		case err != nil:
			return err
		case status != statusInProgress:
			return fmt.Errorf("%w: the operation is %s already", ErrRefused, status)
		}
		return do(q, expired, leased)
	})
}
