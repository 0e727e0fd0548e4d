// Package library does the work of the commands for pavedroad, on a service's database.
package library

import (
	"context"
	"errors"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/text/password"
	"github.com/evctl/evctl/pavedroad"
)

const connectTimeout = 10 * time.Second

// A Database says where the library's tables are.
type Database struct {
	URL    string // empty means a database without tables
	Schema string // empty means the search_path's
}

// SQL returns the migrations of some parts that the database lacks.
func (d Database) SQL(ctx context.Context, names []string) (string, error) {
	parts := make([]pavedroad.Part, len(names))
	for i, name := range names {
		parts[i] = pavedroad.Part(name)
	}
	if d.URL == "" {
		return pavedroad.MigrationsIn(d.Schema, parts...)
	}
	pool, err := d.open(ctx)
	if err != nil {
		return "", err
	}
	defer pool.Close()
	return pavedroad.Pending(ctx, pavedroad.FromPGX(pool).InSchema(d.Schema), parts...)
}

func (d Database) open(ctx context.Context) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(password.EscapeAt(d.URL))
	if err != nil || password.Misread(d.URL) { // its text may hold the password
		return nil, usage.Wrap(errors.New("--database is not the URL of a PostgreSQL database"), "--database postgres://USER@HOST:5432/DATABASE")
	}
	if config.ConnConfig.ConnectTimeout == 0 {
		config.ConnConfig.ConnectTimeout = connectTimeout
	}
	config.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec // a pooler may not keep prepared statements
	return pgxpool.NewWithConfig(ctx, config)
}
