// Package driver runs the library's statements on database/sql or on pgx.
//
// Statements must work with any driver of database/sql, so their arguments are
// scalars: pass a list as the text of an array, with a cast.
package driver

import (
	"context"
	"database/sql"
)

// A Querier runs statements, on a pool or in a transaction.
type Querier interface {
	// Exec returns the number of rows affected.
	Exec(ctx context.Context, statement string, args ...any) (int64, error)
	// Query calls each for every row, and stops at the first error.
	Query(ctx context.Context, each func(Row) error, statement string, args ...any) error
}

// A Row is valid until the function that it was passed to returns.
type Row interface{ Scan(into ...any) error }

// A Transaction is the library's view of a driver's transaction.
type Transaction interface {
	Querier
	Commit(ctx context.Context) error
	Rollback(ctx context.Context) error
}

// A DB is a pool whose transactions have the type Tx. pavedroad.DB converts to it.
type DB[Tx any] struct{ pool pool[Tx] }

type pool[Tx any] interface {
	Querier
	begin(ctx context.Context) (Tx, error)
	in(tx Tx) Transaction
	listen(ctx context.Context, channel string, notify func(payload string)) error
}

// Pool runs statements outside any transaction.
func (db DB[Tx]) Pool() Querier { return db.pool }

// Begin starts a transaction at READ COMMITTED, whatever the server's default. The end of
// ctx does not end the transaction: the caller must commit it or roll it back.
func (db DB[Tx]) Begin(ctx context.Context) (Tx, error) { return db.pool.begin(ctx) }

// In returns the library's view of a transaction, which may be the caller's own.
func (db DB[Tx]) In(tx Tx) Transaction { return db.pool.in(tx) }

// Transact commits what do wrote, or rolls it back if do fails or panics.
func (db DB[Tx]) Transact(ctx context.Context, do func(Tx, Querier) error) error {
	tx, err := db.Begin(ctx)
	if err != nil {
		return err
	}
	t := db.In(tx)
	defer t.Rollback(context.WithoutCancel(ctx)) // no effect after a commit
	if err := do(tx, t); err != nil {
		return err
	}
	return t.Commit(ctx)
}

// Listen holds a connection and passes on the notifications of a channel, until ctx ends or
// the connection is lost. It calls notify with "" once it listens. The error is
// errors.ErrUnsupported for a driver of database/sql other than pgx.
func (db DB[Tx]) Listen(ctx context.Context, channel string, notify func(payload string)) error {
	return db.pool.listen(ctx, channel, notify)
}

// QueryRow scans the only row of a statement. The error is sql.ErrNoRows if there is none.
func QueryRow(ctx context.Context, q Querier, into []any, statement string, args ...any) error {
	missing := sql.ErrNoRows
	err := q.Query(ctx, func(row Row) error {
		missing = nil
		return row.Scan(into...)
	}, statement, args...)
	if err != nil {
		return err
	}
	return missing
}

type rows interface {
	Row
	Next() bool
	Err() error
}

func eachRow(r rows, each func(Row) error) error {
	for r.Next() {
		if err := each(r); err != nil {
			return err
		}
	}
	return r.Err()
}
