// Package pavedroad connects a service's PostgreSQL database to the packages that make
// the service comply with the idempotency and retry standard:
//
//   - pavedroad/idempotency gives a repeated request one effect,
//   - pavedroad/outbox publishes an event if, and only if, its transaction commits,
//   - pavedroad/inbox gives a redelivered event one effect.
//
// Wrap a pool with [FromSQL] or [FromPGX]. Create the tables with [Migrate], or put the
// text of [Migrations] among the service's own migrations. The tables are those of the
// connection's search_path.
package pavedroad

import (
	"database/sql"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A DB is a PostgreSQL database whose transactions have the type Tx. The library hands a
// service transactions of that type, and accepts no other: a pool in the place of a
// transaction does not compile.
type DB[Tx any] driver.DB[Tx]

// FromSQL uses a pool of database/sql, with any PostgreSQL driver.
func FromSQL(db *sql.DB) DB[*sql.Tx] { return DB[*sql.Tx](driver.SQL(db)) }

// FromPGX uses a pool of pgx.
func FromPGX(pool *pgxpool.Pool) DB[pgx.Tx] { return DB[pgx.Tx](driver.PGX(pool)) }
