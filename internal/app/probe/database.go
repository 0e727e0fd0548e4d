package probe

import (
	"context"
	"errors"
	"os"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/internal/text/password"
)

// A database counts effects in PostgreSQL. Each count has its own connection, because a restart may include the database.
type database struct{ config *pgx.ConnConfig }

func (d *database) configure(optional bool) (err error) {
	address := os.Getenv(DatabaseEnv)
	switch {
	case address == "" && optional:
		return nil
	case address == "":
		return errors.New("counting by SQL needs a connection string in " + DatabaseEnv)
	}
	if d.config, err = pgx.ParseConfig(address); err != nil || password.Misread(address) {
		return errors.New(DatabaseEnv + " is not a PostgreSQL connection string") // the parser's error may quote the password
	}
	// The extended protocol takes a single statement, so a query cannot leave its read-only transaction.
	d.config.DefaultQueryExecMode = pgx.QueryExecModeExec
	return nil
}

func (d *database) count(ctx context.Context, query string, args ...any) (n int, err error) {
	conn, err := pgx.ConnectConfig(ctx, d.config)
	if err != nil {
		return 0, err
	}
	defer conn.Close(ctx) // rolls back
	tx, err := conn.BeginTx(ctx, pgx.TxOptions{AccessMode: pgx.ReadOnly})
	if err != nil {
		return 0, err
	}
	err = tx.QueryRow(ctx, query, args...).Scan(&n)
	return n, err
}
