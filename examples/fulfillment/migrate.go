package main

import (
	"context"
	"database/sql"
	"embed"
	"errors"
	"fmt"
	"io/fs"
)

//go:embed db/*.sql
var migrations embed.FS

// migrate applies the files of db/ that the database lacks. Any migration tool can replace it.
func migrate(ctx context.Context, db *sql.DB) error {
	names, err := fs.Glob(migrations, "db/*.sql")
	if err != nil {
		return err
	}
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() // does nothing after Commit
	// The lock lets several processes start at once.
	if _, err := tx.ExecContext(ctx, `SELECT pg_advisory_xact_lock(1); CREATE TABLE IF NOT EXISTS migrations (name TEXT PRIMARY KEY)`); err != nil {
		return err
	}
	for _, name := range names {
		text, err := migrations.ReadFile(name)
		if err != nil {
			return err
		}
		err = tx.QueryRowContext(ctx, `INSERT INTO migrations (name) VALUES ($1) ON CONFLICT DO NOTHING RETURNING name`, name).Scan(&name)
		if errors.Is(err, sql.ErrNoRows) {
			continue // applied before
		}
		if err == nil {
			_, err = tx.ExecContext(ctx, string(text))
		}
		if err != nil {
			return fmt.Errorf("migration %s: %w", name, err)
		}
	}
	return tx.Commit()
}
