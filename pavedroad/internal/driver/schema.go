package driver

import (
	"context"
	"database/sql"
	"errors"
	"regexp"
	"strings"
	"sync"
)

// Qualify puts a schema, named as in SQL, before the library's tables in a statement.
// It knows a table after TABLE, INTO, ON, FROM, JOIN, UPDATE, USING, REFERENCES and TABLE IF NOT EXISTS,
// and in to_regclass('…').
func Qualify(schema, statement string) string {
	if schema == "" {
		return statement
	}
	pattern := regexp.MustCompile(`(\b(?:TABLE|TABLE IF NOT EXISTS|INTO|ON|FROM|JOIN|UPDATE|USING|REFERENCES)\s+|to_regclass\(')((?:idempotency|outbox|inbox|pavedroad)\w*)`)
	return pattern.ReplaceAllStringFunc(statement, func(match string) string {
		parts, name := pattern.FindStringSubmatch(match), schema
		if strings.HasSuffix(parts[1], "'") {
			name = strings.ReplaceAll(name, "'", "''")
		}
		return parts[1] + name + "." + parts[2]
	})
}

// statements holds the results of Qualify.
type statements struct{ known sync.Map }

func (s *statements) on(q Querier, schema string) Querier {
	if schema == "" {
		return q
	}
	return qualifier{q, schema, s}
}

type qualifier struct {
	Querier
	schema     string
	statements *statements
}

func (q qualifier) text(statement string) string {
	key := [2]string{q.schema, statement}
	text, known := q.statements.known.Load(key)
	if !known {
		text, _ = q.statements.known.LoadOrStore(key, Qualify(q.schema, statement))
	}
	return text.(string)
}

func (q qualifier) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	return q.Querier.Exec(ctx, q.text(statement), args...)
}

func (q qualifier) Query(ctx context.Context, each func(Row) error, statement string, args ...any) error {
	return q.Querier.Query(ctx, each, q.text(statement), args...)
}

// A table that the search_path hides counts only if no other schema has one.
const locateTable = `SELECT relnamespace::regnamespace::text FROM pg_class c WHERE relname = $1 AND (pg_table_is_visible(oid)
	OR NOT EXISTS (SELECT FROM pg_class WHERE relname = $1 AND oid <> c.oid))`

// Locate returns the DB with the schema in which a transaction of the service, whose search_path
// may be any, finds a table. Unless the DB has a schema already, that takes a statement.
func (db DB[Tx]) Locate(ctx context.Context, tx Tx, table string) (DB[Tx], error) {
	if db.schema != "" {
		return db, nil
	}
	err := QueryRow(ctx, db.connections.in(tx), []any{&db.schema}, locateTable, table)
	if errors.Is(err, sql.ErrNoRows) {
		return db, nil // the next statement names what is missing
	}
	return db, err
}
