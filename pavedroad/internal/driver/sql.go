package driver

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"net"

	"github.com/jackc/pgx/v5"
)

// SQL adapts a pool of database/sql.
func SQL(db *sql.DB) DB[*sql.Tx] { return newDB(sqlPool{sqlQuerier{db}, db}) }

type sqlQuerier struct {
	on interface {
		ExecContext(context.Context, string, ...any) (sql.Result, error)
		QueryContext(context.Context, string, ...any) (*sql.Rows, error)
	}
}

func (q sqlQuerier) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	result, err := q.on.ExecContext(ctx, statement, args...)
	if err != nil {
		return 0, err
	}
	return result.RowsAffected()
}

func (q sqlQuerier) Query(ctx context.Context, each func(Row) error, statement string, args ...any) error {
	rows, err := q.on.QueryContext(ctx, statement, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	return eachRow(rows, each)
}

type sqlPool struct {
	sqlQuerier
	db *sql.DB
}

func (p sqlPool) idle() int { return p.db.Stats().Idle }

func (p sqlPool) acquire(ctx context.Context) (conn[*sql.Tx], error) {
	pooled, err := p.db.Conn(ctx)
	if err != nil {
		return nil, err
	}
	c := &sqlConn{pooled: pooled}
	return c, pooled.Raw(func(raw any) error {
		if ofPGX, ok := raw.(interface{ Conn() *pgx.Conn }); ok {
			server := ofPGX.Conn().PgConn()
			c.socket, c.backend = server.Conn(), server.PID()
		}
		return nil
	})
}

type sqlConn struct {
	pooled  *sql.Conn
	socket  net.Conn // nil with a driver other than pgx
	backend uint32
	cancel  context.CancelFunc // of the transaction
}

func (c *sqlConn) interrupt() {
	if c.socket != nil {
		c.socket.Close()
	} else {
		c.cancel()
	}
}

func (c *sqlConn) pid() uint32 { return c.backend }
func (c *sqlConn) release()    { c.pooled.Close() }

// discard does not wait, since a rollback of database/sql may still hold the connection.
func (c *sqlConn) discard() { go c.pooled.Raw(func(any) error { return sqldriver.ErrBadConn }) }

// begin lets ctx bound only the wait: database/sql would roll back when ctx ends, and pgx would not.
func (c *sqlConn) begin(ctx context.Context, level sql.IsolationLevel) (*sql.Tx, error) {
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	c.cancel = cancel
	stop := context.AfterFunc(ctx, cancel)
	tx, err := c.pooled.BeginTx(lifetime, &sql.TxOptions{Isolation: level})
	if !stop() {
		return nil, ctx.Err()
	}
	return tx, err
}

func (sqlPool) in(tx *sql.Tx) Transaction { return sqlTx{sqlQuerier{tx}, tx} }

func (p sqlPool) listen(ctx context.Context, channel string, notify func(string)) error {
	conn, err := p.db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	return conn.Raw(func(raw any) error {
		if c, ok := raw.(interface{ Conn() *pgx.Conn }); ok {
			return errors.Join(listen(ctx, c.Conn(), channel, notify), sqldriver.ErrBadConn) // the pool discards it
		}
		return errors.ErrUnsupported
	})
}

type sqlTx struct {
	sqlQuerier
	tx *sql.Tx
}

func (t sqlTx) Commit(context.Context) error   { return t.tx.Commit() }
func (t sqlTx) Rollback(context.Context) error { return t.tx.Rollback() }
