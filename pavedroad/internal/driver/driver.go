// Package driver runs the library's statements on database/sql or on pgx.
//
// Statements must work with any driver of database/sql, so their arguments are
// scalars: pass a list as the text of an array, with a cast. They name the library's
// tables without a schema, in the forms that [Qualify] knows.
//
// A part of the library asks once whether its latest migration is applied (driver.Upgrade), and
// until then uses the released statements.
//
// A trace is stored in the envelope, so it needs no column. A batch of the inbox uses set-based
// statements, and locks its aggregates in one order.
package driver

import (
	"context"
	"database/sql"
	"errors"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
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
type DB[Tx any] struct {
	pool        pool[Tx]
	schema      string // of the tables, as SQL; if empty, the search_path decides
	isolation   sql.IsolationLevel
	qualified   *statements
	connections *connections[Tx]
	limit       time.Duration // see Watched
}

type pool[Tx any] interface {
	Querier
	acquire(ctx context.Context) (conn[Tx], error)
	idle() int
	in(tx Tx) Transaction
	listen(ctx context.Context, channel string, notify func(payload string)) error
}

func newDB[Tx any](p pool[Tx]) DB[Tx] {
	return DB[Tx]{pool: p, qualified: &statements{}, connections: &connections[Tx]{pool: p, beginLimit: beginLimit}}
}

// Watched returns the DB that takes a connection for mute, and closes it, if one of the library's
// statements exceeds the limit. 0 means no limit.
func (db DB[Tx]) Watched(limit time.Duration) DB[Tx] {
	db.limit = limit
	return db
}

// InSchema returns the DB whose tables are in a schema, which is named as in SQL.
func (db DB[Tx]) InSchema(schema string) DB[Tx] {
	db.schema = schema
	return db
}

// Schema is the argument of InSchema.
func (db DB[Tx]) Schema() string { return db.schema }

// At returns the DB whose transactions have an isolation level. Work of the library alone
// that needs a new snapshot for each statement must ask for READ COMMITTED.
func (db DB[Tx]) At(level sql.IsolationLevel) DB[Tx] {
	db.isolation = level
	return db
}

// Pool runs statements outside any transaction, and so at the database's default level.
func (db DB[Tx]) Pool() Querier {
	return db.qualified.on(db.connections.healing(db.pool, db.limit), db.schema)
}

// Begin starts a transaction. The end of ctx does not end the transaction: the caller must
// commit it or roll it back through [DB.In], which also frees the connection.
func (db DB[Tx]) Begin(ctx context.Context) (Tx, error) {
	return db.connections.begin(ctx, db.isolation, db.limit)
}

// In returns the library's view of a transaction, which may be the caller's own.
func (db DB[Tx]) In(tx Tx) Transaction {
	t := db.connections.in(tx)
	return transaction{db.qualified.on(db.connections.healing(t, 0), db.schema), t}
}

type transaction struct {
	Querier
	end Transaction
}

func (t transaction) Commit(ctx context.Context) error   { return t.end.Commit(ctx) }
func (t transaction) Rollback(ctx context.Context) error { return t.end.Rollback(ctx) }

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
// errors.ErrUnsupported behind a pooler, and for a driver of database/sql other than pgx.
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

// State returns the SQLSTATE of an error from the server, or "".
func State(err error) string {
	var fromServer interface{ SQLState() string }
	if errors.As(err, &fromServer) {
		return fromServer.SQLState()
	}
	return ""
}

// IsConflict reports whether the server ended a transaction because of a concurrent one, by a
// serialization failure or a deadlock. Nothing was committed, and another attempt may succeed.
func IsConflict(err error) bool { return State(err) == "40001" || State(err) == "40P01" }

// IsEnded reports whether a transaction was used after its Commit or Rollback.
func IsEnded(err error) bool { return errors.Is(err, sql.ErrTxDone) || errors.Is(err, pgx.ErrTxClosed) }

// Array returns the text of a PostgreSQL array.
func Array(numbers []int64) string {
	text := []byte{'{'}
	for i, n := range numbers {
		if i > 0 {
			text = append(text, ',')
		}
		text = strconv.AppendInt(text, n, 10)
	}
	return string(append(text, '}'))
}

// Texts returns the text of a PostgreSQL array of strings.
func Texts(items []string) string {
	text := []byte{'{'}
	for i, item := range items {
		if i > 0 {
			text = append(text, ',')
		}
		text = append(text, '"')
		for _, c := range []byte(item) {
			if c == '"' || c == '\\' {
				text = append(text, '\\')
			}
			text = append(text, c)
		}
		text = append(text, '"')
	}
	return string(append(text, '}'))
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
