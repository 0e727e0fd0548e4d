package idempotency

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"slices"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

var errMisuse = errors.New("idempotency: the handler has a bug")

func misuse(format string, args ...any) error {
	return fmt.Errorf("%w: %w", errMisuse, fmt.Errorf(format, args...))
}

// A history holds the names of an operation's recovery points. An unfinished record keeps them in
// response_headers, which no release uses before completion.
type history struct {
	points    []string
	inherited int  // the first points are those of earlier attempts
	partial   bool // an earlier release has stored only the last point
	asked     bool // the handler has called RecoveryPoint
	decoded   bool // and has decoded the state
}

func historyOf(stored, last string) history {
	fields, _ := url.ParseQuery(stored) // what cannot be read makes the history partial
	h := history{points: fields["point"]}
	h.partial = !slices.Contains(h.points, last)
	h.add(last)
	h.inherited = len(h.points)
	return h
}

func (h *history) add(point string) {
	if !slices.Contains(h.points, point) {
		h.points = append(h.points, point)
	} else {
		h.partial = false // the attempt has caught up
	}
}

func (h *history) encode() string { return url.Values{"point": h.points}.Encode() }

// mayRepeat reports whether an earlier attempt may have committed the writes under a point.
// A handler that has decoded its state may continue a loop under one name.
func (h *history) mayRepeat(point string) bool {
	if h.partial && !h.asked {
		return true
	}
	return !h.decoded && slices.Contains(h.points[:h.inherited], point)
}

// The counters may include earlier transactions of the connection, so only a difference has a meaning.
// A transaction id would not show a write: the lock on the record assigns one.
const countWrittenRows = `SELECT sum(pg_stat_get_xact_tuples_inserted(oid) + pg_stat_get_xact_tuples_updated(oid) + pg_stat_get_xact_tuples_deleted(oid))::bigint
	FROM pg_class WHERE oid >= 16384 AND relkind = 'r' AND relpersistence <> 't' AND current_setting('track_counts')::boolean`

func (op *operation[Tx]) writtenRows(ctx context.Context) (rows sql.NullInt64, err error) {
	err = driver.QueryRow(ctx, op.m.db.In(op.tx), []any{&rows}, countWrittenRows)
	return rows, err
}

// mayHaveWritten reports whether the handler has changed a row since the last recovery point.
// If that cannot be read, as after a failed statement, the answer is yes.
func (op *operation[Tx]) mayHaveWritten(ctx context.Context) bool {
	if !op.lent || !op.committed {
		return false
	}
	rows, err := op.writtenRows(ctx)
	return err != nil || !rows.Valid || rows != op.rowsBefore
}

// admitPoint returns why Checkpoint must not commit under a name, or nil.
func (op *operation[Tx]) admitPoint(ctx context.Context, point string) error {
	if op.steps.inUse() {
		return misuse("it calls Checkpoint in an operation with steps; use only Step and Call")
	}
	if op.steps.version > 1 {
		return misuse("it calls Checkpoint, which does not store the version %d; use Step and Call", op.steps.version)
	}
	if op.history.mayRepeat(point) && op.mayHaveWritten(ctx) {
		return misuse("a resumed attempt would repeat the writes of recovery point %q; use Step, or skip them by the result of RecoveryPoint", point)
	}
	return nil
}

func (op *operation[Tx]) reportDroppedWrites(status int) {
	op.m.counts.dropped.Add(1, op.label())
	op.log("a refusal has dropped writes after a recovery point",
		fmt.Errorf("the status %d is final, and only the writes up to %q are committed; repair the data, and make the later writes a Step", status, op.point))
}

const (
	ownCommit = "the handler has committed its transaction itself; remove its call of Commit"
	// $5 is the transaction's id. It is null for the one that inserted the record, which sets no lease.
	removeLease = `UPDATE idempotency_keys SET locked_until = NULL` + byOwner + ` AND (locked_until IS NULL OR txid_status($5) = 'committed')`
)

// noteOwnEnd finds out whether a handler that ended its transaction has committed it. The record then
// loses its lease, so that no attempt repeats the writes.
func (op *operation[Tx]) noteOwnEnd(ctx context.Context) {
	updated, err := op.m.db.Pool().Exec(ctx, removeLease, op.tenant, op.endpoint, op.key, op.version, op.txID)
	if err != nil {
		op.log("the handler has ended the middleware's transaction", err)
	}
	if updated > 0 {
		op.committed, op.ownCommit = true, errors.New(ownCommit)
	}
}
