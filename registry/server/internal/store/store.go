// Package store keeps the registry's records in SQLite or PostgreSQL.
//
// A store is a table of keyed records and one head row. Every write locks the head row,
// raises its revision and stamps the changed records with it. Writes therefore have one
// order on all nodes, and a node catches up by reading the records above its revision.
// Package catalog gives the records their meaning.
package store

import (
	"context"
	"crypto/rand"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// A Key names a record.
type Key struct {
	Kind   string `json:"kind"`
	Name   string `json:"name"`
	Number int    `json:"number"`
}

// A Record is a key with a JSON value. An empty value marks a removed record.
type Record struct {
	Key
	Value string
}

// Changes lead from one position to another.
type Changes struct {
	Position
	Records []Record // the latest value of each changed key, in no order
	// Whole says that the history cannot tell whether the store descends from the first position.
	// Records then holds every key that was ever written, and the caller must compare the content.
	Whole bool
}

const (
	// One statement is one snapshot. The upper bound keeps PostgreSQL's generic plan on the index.
	selectChanges = `SELECT '', history, revision, CAST(format AS TEXT) || ' ' || id FROM evctl_registry UNION ALL
SELECT kind, name, number, value FROM evctl_registry_records
WHERE revision > $1 AND revision <= (SELECT revision FROM evctl_registry)`
	raiseRevision = `UPDATE evctl_registry SET revision = revision + 1, history = substr($1 || history, 1, $2)
RETURNING id, format, revision, history`
	insertRecords = `INSERT INTO evctl_registry_records (revision, kind, name, number, value) VALUES %s
ON CONFLICT (kind, name, number) DO UPDATE SET revision = excluded.revision, value = excluded.value`
	recordsPerInsert = 48
)

// A Store is an open database. It is safe for concurrent use.
type Store struct {
	db      *sql.DB
	id      string
	created bool
	backend
}

// A backend holds all that differs between the databases.
type backend struct {
	shared         bool
	begin          string // starts a write transaction whose commit is durable
	lockMigrations string // keeps other nodes out of a transaction before the head row exists
	present        func() error
	release        func() error
}

// Open opens or creates a store, and migrates it to the current format.
// The location is a directory for SQLite, or a postgres:// URL.
func Open(ctx context.Context, location string) (*Store, error) {
	s, err := connect(location, true)
	if err != nil {
		return nil, err
	}
	if err = s.migrate(ctx, migrations()); err == nil {
		err = s.db.QueryRowContext(ctx, `SELECT id FROM evctl_registry`).Scan(&s.id)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("open the store: %w", err), s.Close())
	}
	return s, nil
}

// Close closes the store.
func (s *Store) Close() error {
	err := s.db.Close()
	if s.release != nil {
		err = errors.Join(err, s.release())
	}
	return err
}

// ID returns the random name that the store got when it was created.
func (s *Store) ID() string { return s.id }

// Created reports whether Open found no store, and made one.
func (s *Store) Created() bool { return s.created }

// Shared reports whether other processes may write to the store.
func (s *Store) Shared() bool { return s.shared }

type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// Read returns what was committed after a position, or ErrDiverged. If nothing was, it costs one small query.
func (s *Store) Read(ctx context.Context, since Position) (Changes, error) {
	if err := s.present(); err != nil {
		return Changes{}, err
	}
	h, err := readHead(ctx, s.db, selectHead)
	if err != nil {
		return Changes{}, err
	}
	return h.changes(ctx, s.db, since)
}

// changes reads the records above a position. They may lead beyond the head.
func (h head) changes(ctx context.Context, q querier, since Position) (c Changes, _ error) {
	if err := h.follows(ctx, q, since); err != nil && !errors.Is(err, errNoHistory) || h.position() == since {
		return Changes{Position: since}, err
	}
	for from := since.Revision; ; from, c = 0, (Changes{Whole: true}) {
		h, err := scan(ctx, q, from, func(r Record) error {
			c.Records = append(c.Records, r)
			return nil
		})
		if err != nil {
			return Changes{}, err
		}
		c.Position = h.position()
		if err := h.follows(ctx, q, since); !errors.Is(err, errNoHistory) { // the scan may have reached another database
			return c, err
		} else if c.Whole {
			return c, nil
		}
	}
}

// scan visits the records above a revision in one snapshot, and returns the snapshot's head.
func scan(ctx context.Context, q querier, revision int64, visit func(Record) error) (h head, err error) {
	rows, err := q.QueryContext(ctx, selectChanges, revision)
	if err != nil {
		return h, err
	}
	defer rows.Close()
	for err == nil && rows.Next() {
		var r Record
		var number int64
		if err = rows.Scan(&r.Kind, &r.Name, &number, &r.Value); err != nil {
			break
		}
		if r.Number = int(number); r.Kind != "" {
			err = visit(r)
		} else {
			h.revision, h.history = number, r.Name
			_, err = fmt.Sscan(r.Value, &h.format, &h.store)
		}
	}
	if err = errors.Join(err, rows.Err()); err != nil {
		return h, err
	}
	return h, checkFormat(h.format, Format)
}

// Write locks the store against all other writers, passes plan what was committed after
// a position, and commits the records that plan returns; of equal keys the last counts.
// It returns once the commit is durable. After an error the commit may have happened.
// A store that does not descend from the position is not written: the error is ErrDiverged.
func (s *Store) Write(ctx context.Context, since Position, plan func(Changes) ([]Record, error)) (at Position, err error) {
	if err := s.present(); err != nil {
		return at, err
	}
	err = s.transact(ctx, func(conn *sql.Conn) (bool, error) {
		next, err := readHead(ctx, conn, raiseRevision, rand.Text()[:commitLength], historyLength)
		if err != nil {
			return false, err
		}
		current := head{store: next.store, revision: next.revision - 1, history: next.history[commitLength:]}
		missed, err := current.changes(ctx, conn, since)
		if err != nil {
			return false, err
		}
		missed.Position = current.position() // the scan sees this transaction's revision
		records, err := plan(missed)
		if at = missed.Position; err != nil || len(records) == 0 {
			return false, err
		}
		at = next.position()
		if err := next.keepHistory(ctx, conn); err != nil {
			return false, err
		}
		return true, insert(ctx, conn, next.revision, records)
	})
	return at, err
}

// transact runs body in a write transaction, and commits if body asks for it.
func (s *Store) transact(ctx context.Context, body func(*sql.Conn) (commit bool, err error)) error {
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return err
	}
	ended := false
	defer func() {
		if !ended { // closing the connection rolls back in whatever state it is
			_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		}
		_ = conn.Close()
	}()
	if _, err := conn.ExecContext(ctx, s.begin); err != nil {
		return err
	}
	commit, err := body(conn)
	if err != nil {
		return err
	}
	end := "ROLLBACK"
	if commit {
		end = "COMMIT"
	}
	if _, err := conn.ExecContext(ctx, end); err != nil {
		return err
	}
	ended = true
	return s.present()
}

func insert(ctx context.Context, conn *sql.Conn, revision int64, records []Record) error {
	seen := make(map[Key]bool, len(records))
	unique := make([]Record, 0, len(records))
	for _, r := range slices.Backward(records) {
		if r.Kind == "" || strings.ContainsRune(r.Kind+r.Name, 0) || strings.ContainsRune(r.Value, 0) {
			return fmt.Errorf("record %q has no kind, or contains a NUL byte", r.Name)
		}
		if !seen[r.Key] {
			seen[r.Key], unique = true, append(unique, r)
		}
	}
	for chunk := range slices.Chunk(unique, recordsPerInsert) {
		rows, args := make([]string, len(chunk)), []any{revision}
		for i, r := range chunk {
			n := len(args)
			rows[i] = fmt.Sprintf("($1, $%d, $%d, $%d, $%d)", n+1, n+2, n+3, n+4)
			args = append(args, r.Kind, r.Name, r.Number, r.Value)
		}
		if _, err := conn.ExecContext(ctx, fmt.Sprintf(insertRecords, strings.Join(rows, ", ")), args...); err != nil {
			return err
		}
	}
	return nil
}
