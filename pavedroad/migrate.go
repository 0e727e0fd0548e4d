package pavedroad

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A Part is a package of the library that has tables.
type Part string

// The parts.
const (
	Idempotency Part = "idempotency"
	Outbox      Part = "outbox"
	Inbox       Part = "inbox"
)

func allParts() []Part { return []Part{Idempotency, Outbox, Inbox} }

// files holds PART/NNNN.sql. A released file never changes: a change is a further file.
//
//go:embed migrations
var files embed.FS

const createHistory = "CREATE TABLE IF NOT EXISTS pavedroad_migrations (name TEXT PRIMARY KEY, applied_at TIMESTAMPTZ NOT NULL DEFAULT now());\n"

// migrationLock is the key of the advisory lock that serialises Migrate: "pavedroa" in ASCII.
const migrationLock = 0x7061766564726f61

// An upgrade that would keep requests waiting ends with one of these SQLSTATEs.
const lockNotAvailable, needsPreparation, timedOut = "55P03", "55000", "57014"

// notPermitted ends an upgrade by a role that does not own the tables.
const notPermitted = "42501"

var errTried = errors.New("another process has just tried it")

// A migration's text records its own name, so that Migrate knows what another tool applied.
type migration struct {
	name, text string
	upgrades   Part // empty for a part's first migration
}

func migrationsOf(parts []Part) ([]migration, error) {
	all := allParts()
	for _, part := range parts {
		if !slices.Contains(all, part) {
			return nil, fmt.Errorf("pavedroad: unknown part %q, want idempotency, outbox or inbox", part)
		}
	}
	var list []migration
	for _, part := range all {
		if len(parts) > 0 && !slices.Contains(parts, part) {
			continue
		}
		paths, _ := fs.Glob(files, "migrations/"+string(part)+"/*.sql") // the pattern is valid
		for i, path := range paths {
			text, err := files.ReadFile(path)
			if err != nil {
				return nil, err
			}
			name := strings.TrimSuffix(strings.TrimPrefix(path, "migrations/"), ".sql")
			m := migration{name: name, text: fmt.Sprintf("\n-- pavedroad %s\n%sINSERT INTO pavedroad_migrations (name) VALUES ('%[1]s');\n", name, text)}
			if i > 0 {
				m.upgrades = part
			}
			list = append(list, m)
		}
	}
	return list, nil
}

// Migrations returns the SQL that creates the tables of some parts, or of all if none is
// named. Each migration starts with a comment that names it, so after an upgrade the new
// ones can be told from those already copied.
func Migrations(parts ...Part) (string, error) { return MigrationsIn("", parts...) }

// MigrationsIn is [Migrations] for the tables of [DB.InSchema].
func MigrationsIn(schema string, parts ...Part) (string, error) {
	list, err := migrationsOf(parts)
	if err != nil {
		return "", err
	}
	return script(identifier(schema), state{}, list), nil
}

// Pending returns the SQL of the migrations that the database lacks, of some parts or of all
// if none is named. It is empty if the database is up to date.
func Pending[Tx any](ctx context.Context, db DB[Tx], parts ...Part) (string, error) {
	list, err := migrationsOf(parts)
	if err != nil {
		return "", err
	}
	d := driver.DB[Tx](db)
	return pending(ctx, d.InSchema("").Pool(), d.Schema(), list)
}

// Migrate applies the migrations that the database lacks, of some parts or of all if none is
// named. Any number of processes may call it at once. If the database is up to date, it needs
// only the right to read pavedroad_migrations.
//
// The first migrations of all parts share a transaction, and then each part's upgrades have one.
// An upgrade that would keep requests waiting stays [Pending], with a warning to slog's default
// logger: one that must index a large table, or gets no lock within the session's lock_timeout,
// or else 1.5 s. So does one that the role may not apply. A part works meanwhile as it did before the upgrade.
//
// Each call tries once, and replicas that start together share the attempt. If handlers are always
// running, allow a wait above the slowest handler: add lock_timeout=10s to the URL of the pool that
// migrates, or set lock_timeout before the SQL. Requests may then wait as long. For a table above 64 MB,
// the migration's comment has the statements that build its indexes concurrently. Run those first.
//
// A process that serves several sets of tables through its search_path needs all of them migrated before
// it starts.
func Migrate[Tx any](ctx context.Context, db DB[Tx], parts ...Part) error {
	list, err := migrationsOf(parts)
	if err != nil {
		return err
	}
	for _, upgraded := range append([]Part{""}, allParts()...) {
		batch := slices.DeleteFunc(slices.Clone(list), func(m migration) bool { return m.upgrades != upgraded })
		if len(batch) == 0 {
			continue
		}
		err := migrate(ctx, driver.DB[Tx](db), batch)
		switch state := driver.State(err); {
		case upgraded != "" && state == notPermitted:
			slog.WarnContext(ctx, "pavedroad: a migration stays pending", "part", string(upgraded), "error", err, "fix", "migrate as the owner of the tables")
		case upgraded != "" && ctx.Err() == nil && (errors.Is(err, errTried) || state == lockNotAvailable || state == needsPreparation || state == timedOut || driver.IsConflict(err)):
			slog.WarnContext(ctx, "pavedroad: a migration stays pending", "part", string(upgraded), "error", err,
				"fix", "migrate again; if the tables are always in use, set a longer lock_timeout in that session")
		case err != nil:
			return err
		}
	}
	return nil
}

func migrate[Tx any](ctx context.Context, d driver.DB[Tx], list []migration) error {
	return d.InSchema("").At(sql.LevelReadCommitted).Transact(ctx, func(_ Tx, q driver.Querier) error {
		if text, err := pending(ctx, q, d.Schema(), list); err != nil || text == "" {
			return err
		}
		tried, err := lock(ctx, q, d.Schema(), list[0].upgrades)
		if err != nil {
			return fmt.Errorf("pavedroad: waiting for other migrations: %w", err)
		}
		text, err := pending(ctx, q, d.Schema(), list)
		if err != nil || text == "" {
			return err
		} else if tried {
			return errTried
		}
		if _, err = q.Exec(ctx, text); driver.State(err) == "42P07" {
			return fmt.Errorf("pavedroad: migrating: %w; DB.InSchema keeps the library's tables apart from others", err)
		} else if err != nil {
			return fmt.Errorf("pavedroad: migrating: %w", err)
		}
		return nil
	})
}

// lock serialises migrations. It reports whether it waited for another attempt at the same
// upgrade: repeating one that failed would keep requests waiting once for each process.
func lock(ctx context.Context, q driver.Querier, schema string, upgrades Part) (tried bool, _ error) {
	if upgrades == "" {
		_, err := q.Exec(ctx, "SELECT pg_advisory_xact_lock($1)", int64(migrationLock))
		return false, err
	}
	const key = `(hashtextextended(coalesce(nullif($1::text, ''), current_schema(), '') || $2::text, $3))`
	var free bool
	err := driver.QueryRow(ctx, q, []any{&free}, "SELECT pg_try_advisory_xact_lock"+key, schema, string(upgrades), int64(migrationLock))
	if err == nil && !free {
		_, err = q.Exec(ctx, "SELECT pg_advisory_xact_lock"+key, schema, string(upgrades), int64(migrationLock))
	}
	return !free, err
}

// A state is what a database has of the library.
type state struct{ schema, history bool }

// Without a schema, tables are created in the first one of the search_path. A role that cannot
// create there uses the tables that its search_path finds.
const findHistory = `SELECT coalesce(to_regnamespace(nullif($1::text, ''))::text, ''), coalesce(to_regclass(CASE
	WHEN $1 <> '' THEN $1 || '.'
	WHEN has_schema_privilege(current_schema(), 'CREATE') THEN quote_ident(current_schema()) || '.'
	ELSE '' END || 'pavedroad_migrations')::text, '')`

func pending(ctx context.Context, q driver.Querier, schema string, list []migration) (string, error) {
	list = slices.Clone(list)
	var namespace, history string
	err := driver.QueryRow(ctx, q, []any{&namespace, &history}, findHistory, schema)
	if err == nil && history != "" {
		err = q.Query(ctx, func(row driver.Row) error {
			var name string
			err := row.Scan(&name)
			list = slices.DeleteFunc(list, func(m migration) bool { return m.name == name })
			return err
		}, "SELECT name FROM "+history)
	}
	if err != nil {
		return "", fmt.Errorf("pavedroad: reading the table of migrations: %w", err)
	}
	return script(schema, state{namespace != "", history != ""}, list), nil
}

// script leaves out what exists, since even IF NOT EXISTS needs the right to create.
func script(schema string, has state, list []migration) string {
	var text string
	if !has.history {
		text = createHistory
	}
	for _, m := range list {
		text += m.text
	}
	if text = driver.Qualify(schema, text); schema != "" && !has.schema {
		text = "CREATE SCHEMA IF NOT EXISTS " + schema + ";\n" + text
	}
	return text
}
