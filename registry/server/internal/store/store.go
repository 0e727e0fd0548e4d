// Package store keeps the registry's records in SQLite or PostgreSQL.
package store

import (
	"context"
	"errors"
	"io"
)

// A Store is an open database.
type Store struct{}

// Open opens or creates a store. The location is a directory for SQLite, or a postgres:// URL.
func Open(ctx context.Context, location string) (*Store, error) { return nil, errors.ErrUnsupported }

// Close closes the store.
func (s *Store) Close() error { return nil }

// Backup writes a consistent copy of a store, which a server may be using.
func Backup(ctx context.Context, location string, w io.Writer) error { return errors.ErrUnsupported }

// Restore fills an empty store from a backup, completely or not at all.
func Restore(ctx context.Context, location string, r io.Reader) error { return errors.ErrUnsupported }
