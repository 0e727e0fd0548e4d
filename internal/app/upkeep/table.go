package upkeep

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A table is a partitioned outbox. Its schema and owner are quoted.
type table struct {
	layout
	oid           uint32
	schema, owner string
	hadPartitions bool // before this run
}

func (t table) String() string { return t.schema + ".outbox" }

// selectTable finds the table that the other outbox commands find.
const selectTable = `SELECT oid, relnamespace::regnamespace::text, relowner::regrole::text, pg_has_role(relowner, 'USAGE'), pg_is_in_recovery(), relhassubclass,
		ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0),
		EXISTS (SELECT FROM pg_partitioned_table JOIN pg_attribute ON attrelid = partrelid AND attnum = partattrs[0]
			WHERE partrelid = c.oid AND partstrat = 'r' AND partnatts = 1 AND attname = 'created_at' AND atttypid = 'timestamptz'::regtype)
	FROM pg_class c WHERE relname = 'outbox' AND relkind IN ('r', 'p') AND CASE WHEN $1::text <> '' THEN relnamespace = to_regnamespace(nullif($1, ''))
		ELSE pg_table_is_visible(oid) OR NOT EXISTS (SELECT FROM pg_class WHERE relname = 'outbox' AND oid <> c.oid) END`

func findTable(ctx context.Context, pool *pgxpool.Pool, schema string) (t table, err error) {
	var owned, standby, byTime, known bool
	var columns []string
	err = pool.QueryRow(ctx, selectTable, schema).Scan(&t.oid, &t.schema, &t.owner, &owned, &standby, &t.hadPartitions, &columns, &byTime)
	t.layout, known = layoutOf(columns)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return t, refuse("the database has no outbox, or has one in several schemas; check the database's name and the schema")
	case err != nil:
		return t, err
	case isLibrary(columns):
		return t, refuse("%s is the library's table, which needs no partitions: its relay or its pruner deletes the rows", t)
	case !byTime:
		return t, refuse("%s is not partitioned by RANGE (created_at), on a column of type timestamptz", t)
	case !known:
		return t, refuse("the columns of %s do not show whether a relay or a connector publishes it; see https://github.com/evctl/evctl/blob/main/docs/operations/partitions.md", t)
	case standby:
		return t, refuse("the server is a standby; connect to the primary")
	case !owned:
		return t, refuse("only the owner of %s can change its partitions; repeat with the role %s", t, t.owner)
	}
	return t, nil
}

// A partition holds the rows from one time up to, but without, another.
type partition struct {
	oid                 uint32
	schema, name        string // the schema is quoted
	from, to            time.Time
	storage, tablespace string // as SQL; empty for the defaults
}

func (p partition) identifier() string { return p.schema + "." + pgx.Identifier{p.name}.Sanitize() }

// Only PostgreSQL 14 and later have inhdetachpending.
const selectPartitions = `SELECT c.oid, relnamespace::regnamespace::text, relname::text, coalesce(pg_get_expr(relpartbound, c.oid), ''),
		relkind = 'r' AND relpersistence = 'p' AND NOT to_jsonb(i) @> '{"inhdetachpending": true}',
		array_to_string(ARRAY(SELECT format('%I = %L', option_name, option_value) FROM pg_options_to_table(c.reloptions) UNION ALL
			SELECT format('toast.%I = %L', option_name, option_value) FROM pg_class t, pg_options_to_table(t.reloptions) WHERE t.oid = c.reltoastrelid), ', '),
		coalesce((SELECT quote_ident(spcname) FROM pg_tablespace WHERE oid = reltablespace), '')
	FROM pg_inherits i JOIN pg_class c ON c.oid = inhrelid WHERE inhparent = $1::oid`

// partitions returns the partitions, oldest first, and the server's time.
func (t table) partitions(ctx context.Context, tx pgx.Tx) (all []partition, now time.Time, err error) {
	if err := tx.QueryRow(ctx, `SELECT now()`).Scan(&now); err != nil {
		return nil, now, err
	}
	rows, _ := tx.Query(ctx, selectPartitions, t.oid) // the rows carry the error
	all, err = pgx.CollectRows(rows, scanPartition)
	slices.SortFunc(all, func(a, b partition) int { return a.from.Compare(b.from) })
	return all, now.UTC(), err
}

func scanPartition(row pgx.CollectableRow) (p partition, err error) {
	var bounds string
	var plain, readable bool
	err = row.Scan(&p.oid, &p.schema, &p.name, &bounds, &plain, &p.storage, &p.tablespace)
	p.from, p.to, readable = parseBounds(bounds)
	switch {
	case err != nil:
		return p, err
	case bounds == "DEFAULT":
		return p, refuse("%s is a default partition, which may hold rows of any time; detach it once its rows are published", p.name)
	case !readable:
		return p, refuse("the bounds of partition %s are not two finite times: %s; detach it once its rows are published", p.name, bounds)
	case !plain:
		return p, refuse("partition %s is unlogged, foreign, partitioned or half detached; only ordinary tables can be checked", p.name)
	}
	return p, nil
}

// boundFormat is how a session in UTC prints a time.
const boundFormat = "2006-01-02 15:04:05.999999-07"

func parseBounds(bounds string) (from, to time.Time, ok bool) {
	match := regexp.MustCompile(`^FOR VALUES FROM \('([^']+)'\) TO \('([^']+)'\)$`).FindStringSubmatch(bounds)
	if match == nil {
		return from, to, false
	}
	from, fromErr := time.Parse(boundFormat, match[1])
	to, toErr := time.Parse(boundFormat, match[2])
	return from.UTC(), to.UTC(), fromErr == nil && toErr == nil
}
