package driver

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// PGX adapts a pool of pgx.
func PGX(pool *pgxpool.Pool) DB[pgx.Tx] { return newDB(pgxPool{pgxQuerier{pool}, pool}) }

type pgxQuerier struct {
	on interface {
		Exec(context.Context, string, ...any) (pgconn.CommandTag, error)
		Query(context.Context, string, ...any) (pgx.Rows, error)
	}
}

func (q pgxQuerier) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	tag, err := q.on.Exec(ctx, statement, args...)
	return tag.RowsAffected(), err
}

func (q pgxQuerier) Query(ctx context.Context, each func(Row) error, statement string, args ...any) error {
	rows, err := q.on.Query(ctx, statement, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	return eachRow(rows, each)
}

type pgxPool struct {
	pgxQuerier
	pool *pgxpool.Pool
}

func (p pgxPool) idle() int { return int(p.pool.Stat().IdleConns()) }

func (p pgxPool) acquire(ctx context.Context) (conn[pgx.Tx], error) {
	pooled, err := p.pool.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	return pgxConn{pooled, pooled.Conn().PgConn().Conn()}, nil
}

type pgxConn struct {
	pooled *pgxpool.Conn
	socket net.Conn
}

func (c pgxConn) interrupt()  { c.socket.Close() }
func (c pgxConn) pid() uint32 { return c.pooled.Conn().PgConn().PID() }
func (c pgxConn) release()    { c.pooled.Release() }

// discard frees the place in the pool at once. The pool would wait 15 s for a mute server.
func (c pgxConn) discard() { go c.pooled.Hijack().Close(context.Background()) }

func (c pgxConn) begin(ctx context.Context, level sql.IsolationLevel) (pgx.Tx, error) {
	var options pgx.TxOptions
	if level != sql.LevelDefault {
		options.IsoLevel = pgx.TxIsoLevel(strings.ToLower(level.String()))
	}
	return c.pooled.BeginTx(ctx, options)
}

func (pgxPool) in(tx pgx.Tx) Transaction { return pgxTx{pgxQuerier{tx}, tx} }

func (p pgxPool) listen(ctx context.Context, channel string, notify func(string)) error {
	conn, err := p.pool.Acquire(ctx)
	if err != nil {
		return err
	}
	return listen(ctx, conn.Hijack(), channel, notify)
}

// listen calls notify for each notification until ctx ends. It closes conn, since a pooled
// connection would keep listening.
func listen(ctx context.Context, conn *pgx.Conn, channel string, notify func(string)) error {
	defer conn.Close(ctx)
	// A pooler gives its client a made-up process id, since it routes cancel requests by that id. It
	// would leave LISTEN on a server connection that it lends to others, and does not tell its mode.
	var backend uint32
	if err := conn.QueryRow(ctx, "SELECT pg_backend_pid()", pgx.QueryExecModeExec).Scan(&backend); err != nil {
		return err
	}
	if backend != conn.PgConn().PID() {
		return errors.ErrUnsupported
	}
	if _, err := conn.Exec(ctx, "LISTEN "+pgx.Identifier{channel}.Sanitize()); err != nil {
		return err
	}
	notify("")
	for {
		quiet, cancel := context.WithTimeout(ctx, StatementLimit)
		n, err := conn.WaitForNotification(quiet)
		cancel()
		if err == nil {
			notify(n.Payload)
		} else if pgconn.Timeout(err) && ctx.Err() == nil {
			err = checkWritable(ctx, conn)
		}
		if err != nil {
			return err
		}
	}
}

// checkWritable fails on a connection that is mute or read-only, where no commit would notify.
func checkWritable(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, StatementLimit)
	defer cancel()
	return pgconn.ValidateConnectTargetSessionAttrsReadWrite(ctx, conn.PgConn())
}

type pgxTx struct {
	pgxQuerier
	tx pgx.Tx
}

func (t pgxTx) Commit(ctx context.Context) error   { return t.tx.Commit(ctx) }
func (t pgxTx) Rollback(ctx context.Context) error { return t.tx.Rollback(ctx) }
