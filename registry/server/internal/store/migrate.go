package store

import (
	"context"
	"crypto/rand"
	"database/sql"
	"fmt"
)

// Format is the version of the tables, of the records' values and of backups.
// It equals the number of migrations.
const Format = 1

// migrations lists the statements that lead to each format. A released entry never changes.
func migrations() [][]string {
	return [][]string{{
		`CREATE TABLE evctl_registry_records (
	kind TEXT NOT NULL, name TEXT NOT NULL, number BIGINT NOT NULL,
	revision BIGINT NOT NULL, value TEXT NOT NULL,
	PRIMARY KEY (kind, name, number))`,
		`CREATE INDEX evctl_registry_records_revision ON evctl_registry_records (revision)`,
	}}
}

const (
	createHead = `CREATE TABLE IF NOT EXISTS evctl_registry (
	id TEXT NOT NULL PRIMARY KEY, format INTEGER NOT NULL, revision BIGINT NOT NULL, history TEXT NOT NULL)`
	insertHead   = `INSERT INTO evctl_registry SELECT $1, 0, 0, '' WHERE NOT EXISTS (SELECT 1 FROM evctl_registry)`
	selectFormat = `SELECT format FROM evctl_registry`
)

func checkFormat(found, known int) error {
	switch {
	case found > known:
		return fmt.Errorf("the data has format %d, and this evctl reads formats up to %d: upgrade evctl", found, known)
	case found < 1:
		return fmt.Errorf("the data has no format version")
	}
	return nil
}

// migrate applies the missing steps in one transaction. A store that needs none is only
// read, so a server needs no right to create tables.
func (s *Store) migrate(ctx context.Context, steps [][]string) error {
	if err := s.db.PingContext(ctx); err != nil {
		return err
	}
	var format int
	if s.db.QueryRowContext(ctx, selectFormat).Scan(&format) == nil && format >= len(steps) {
		return checkFormat(format, len(steps))
	}
	return s.transact(ctx, func(conn *sql.Conn) (_ bool, err error) {
		exec := func(statement string, args ...any) {
			if err == nil && statement != "" {
				_, err = conn.ExecContext(ctx, statement, args...)
			}
		}
		exec(s.lockMigrations)
		exec(createHead)
		exec(insertHead, rand.Text())
		if err == nil { // locks the head row against the writers of an older release
			err = conn.QueryRowContext(ctx, `UPDATE evctl_registry SET format = format RETURNING format`).Scan(&format)
		}
		if err != nil {
			return false, err
		}
		if format >= len(steps) {
			return false, checkFormat(format, len(steps))
		}
		s.created = format == 0
		for _, step := range steps[format:] {
			for _, statement := range step {
				exec(statement)
			}
		}
		exec(`UPDATE evctl_registry SET format = $1`, len(steps))
		return true, err
	})
}
