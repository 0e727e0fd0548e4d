// Package pavedroad connects a service's PostgreSQL database to the packages that make
// the service comply with the idempotency and retry standard:
//
//   - pavedroad/idempotency gives a repeated request one effect,
//   - pavedroad/outbox publishes an event if, and only if, its transaction commits,
//   - pavedroad/inbox gives a redelivered event one effect.
//
// Wrap a pool with [FromSQL] or [FromPGX]. Create the tables with [Migrate], or put the
// text of [Migrations] among the service's own migrations. The tables are those of the
// connection's search_path, unless [DB.InSchema] names a schema.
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

// InSchema returns the database with the library's tables in a schema of their own, whatever
// the search_path. The name is case-sensitive. [Migrate] creates the schema if it is missing.
func (db DB[Tx]) InSchema(name string) DB[Tx] {
	return DB[Tx](driver.DB[Tx](db).InSchema(identifier(name)))
}

func identifier(name string) string {
	if name == "" {
		return ""
	}
	return pgx.Identifier{name}.Sanitize()
}

// WithIsolation returns the database with an isolation level for the transactions that handlers
// get. Without it they have the database's default. It panics on a level that PostgreSQL lacks.
func (db DB[Tx]) WithIsolation(level sql.IsolationLevel) DB[Tx] {
	switch level {
	case sql.LevelDefault, sql.LevelReadCommitted, sql.LevelRepeatableRead, sql.LevelSerializable:
		return DB[Tx](driver.DB[Tx](db).At(level))
	}
	panic("pavedroad: want the isolation level ReadCommitted, RepeatableRead or Serializable, not " + level.String())
}
