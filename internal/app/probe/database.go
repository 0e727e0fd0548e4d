package probe

import (
	"context"
	"errors"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/text/password"
)

// A database only reads PostgreSQL. Each reading has its own connection, because a restart may include the database.
type database struct{ config *pgx.ConnConfig }

func (d *database) configure(optional bool) (err error) {
	address := os.Getenv(DatabaseEnv)
	switch {
	case address == "" && optional:
		return nil
	case address == "":
		return errors.New("counting by SQL needs a connection string in " + DatabaseEnv)
	}
	if d.config, err = pgx.ParseConfig(password.EscapeAt(address)); err != nil || password.Misread(address) {
		return errors.New(DatabaseEnv + " is not a PostgreSQL connection string") // the parser's error may quote the password
	}
	// The extended protocol takes a single statement, so a query cannot leave its read-only transaction.
	d.config.DefaultQueryExecMode = pgx.QueryExecModeExec
	return nil
}

// begin starts a read-only transaction, which ends when its connection is closed.
func (d *database) begin(ctx context.Context, level pgx.TxIsoLevel) (pgx.Tx, error) {
	conn, err := pgx.ConnectConfig(ctx, d.config)
	if err != nil {
		return nil, err
	}
	tx, err := conn.BeginTx(ctx, pgx.TxOptions{AccessMode: pgx.ReadOnly, IsoLevel: level})
	if err != nil {
		conn.Close(ctx)
	}
	return tx, err
}

func (d *database) count(ctx context.Context, query string, args ...any) (n int, err error) {
	tx, err := d.begin(ctx, pgx.ReadCommitted)
	if err != nil {
		return 0, err
	}
	defer tx.Conn().Close(ctx)
	err = tx.QueryRow(ctx, query, args...).Scan(&n)
	return n, err
}
