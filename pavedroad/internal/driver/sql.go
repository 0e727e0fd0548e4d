package driver

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"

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

// begin lets ctx bound only the wait: database/sql would roll back when ctx ends, and pgx would not.
func (p sqlPool) begin(ctx context.Context, level sql.IsolationLevel) (*sql.Tx, error) {
	lifetime, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, cancel)
	tx, err := p.db.BeginTx(lifetime, &sql.TxOptions{Isolation: level})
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
