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
//
// # Failover
//
// The library replaces the connections to a primary that is gone, so a service needs no restart:
//
//   - If a connection refuses a write as read-only, the library closes it and the pool's idle
//     connections.
//   - If a connection does not begin a transaction within 3 s, the library closes it and the idle
//     connections, and begins on a new one. Open transactions get 10 s more.
//   - If one of the library's statements has no answer within 10 s, the library closes the connection
//     and retries the work. A wait for a lock counts. The relay allows 15 s, and a list of dead letters
//     10 minutes.
//   - If a transaction has been open for 10 s and the primary does not know its session, the library
//     closes the connection. That also ends a handler's own statement.
//
// The last check needs a free connection, and does not work behind a pooler. A handler's statement then
// waits until its context ends: at the consumer's timeout, or at the end of a request's lease. With a
// driver of database/sql other than pgx, the library can only cancel the transaction's context.
//
// # Poolers
//
// The library keeps no lock or setting beyond a transaction, so it works in PgBouncer's transaction
// mode. Set pgx's default_query_exec_mode to cache_describe, exec or simple_protocol. PgBouncer 1.21 and
// later can track prepared statements instead, with max_prepared_statements.
//
// # Traces
//
// The outbox stores the span of Insert's context in the envelope's traceparent. It carries neither
// tracestate nor baggage. The inbox runs the handler in the span "process EVENT_TYPE", whose parent is
// the envelope's traceparent, or else the record's header of that name. A retry or a replay stays in the
// envelope's trace, and links to the span that caused it. A batch runs in one span "process", with a
// link for each event. Without a tracer provider nothing is recorded, but the trace is still passed on.
//
// # Dependencies
//
// Only the imported packages are compiled. The command and the library are one module, so a service's
// module graph also gains the command's requirements, about 100 modules in all.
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
//
// Use InSchema if the service has a table named outbox or inbox of its own, or if handlers change the
// search_path without LOCAL.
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
