package pavedroad

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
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

// files holds PART/NNNN.sql. A released file never changes: a change is a further file.
//
//go:embed migrations
var files embed.FS

const createHistory = "CREATE TABLE IF NOT EXISTS pavedroad_migrations (name TEXT PRIMARY KEY, applied_at TIMESTAMPTZ NOT NULL DEFAULT now());\n"

// migrationLock is the key of the advisory lock that serialises Migrate: "pavedroa" in ASCII.
const migrationLock = 0x7061766564726f61

// A migration's text records its own name, so that Migrate knows what another tool applied.
type migration struct{ name, text string }

func migrationsOf(parts []Part) ([]migration, error) {
	all := []Part{Idempotency, Outbox, Inbox}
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
		for _, path := range paths {
			text, err := files.ReadFile(path)
			if err != nil {
				return nil, err
			}
			name := strings.TrimSuffix(strings.TrimPrefix(path, "migrations/"), ".sql")
			list = append(list, migration{name, fmt.Sprintf("\n-- pavedroad %s\n%sINSERT INTO pavedroad_migrations (name) VALUES ('%[1]s');\n", name, text)})
		}
	}
	return list, nil
}

// Migrations returns the SQL that creates the tables of some parts, or of all if none is
// named. Each migration starts with a comment that names it, so after an upgrade the new
// ones can be told from those already copied.
func Migrations(parts ...Part) (string, error) {
	list, err := migrationsOf(parts)
	if err != nil {
		return "", err
	}
	text := createHistory
	for _, m := range list {
		text += m.text
	}
	return text, nil
}

// Migrate applies the migrations that the database lacks, of some parts or of all if none is
// named, in one transaction. Any number of processes may call it at once.
func Migrate[Tx any](ctx context.Context, db DB[Tx], parts ...Part) error {
	list, err := migrationsOf(parts)
	if err != nil {
		return err
	}
	return driver.DB[Tx](db).Transact(ctx, func(_ Tx, q driver.Querier) error {
		if _, err := q.Exec(ctx, fmt.Sprintf("SELECT pg_advisory_xact_lock(%d); %s", int64(migrationLock), createHistory)); err != nil {
			return fmt.Errorf("pavedroad: creating the table of migrations: %w", err)
		}
		for _, m := range list {
			var applied bool
			err := driver.QueryRow(ctx, q, []any{&applied}, "SELECT EXISTS (SELECT FROM pavedroad_migrations WHERE name = $1)", m.name)
			if err == nil && !applied {
				_, err = q.Exec(ctx, m.text)
			}
			if err != nil {
				return fmt.Errorf("pavedroad: migration %s: %w", m.name, err)
			}
		}
		return nil
	})
}
