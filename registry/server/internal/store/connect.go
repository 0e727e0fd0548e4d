package store

import (
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	_ "modernc.org/sqlite" // the driver "sqlite"

	"github.com/evctl/evctl/internal/files/filelock"
	"github.com/evctl/evctl/internal/text/password"
)

// The files of a SQLite store.
const (
	databaseFile = "registry.db"
	lockFile     = "registry.lock"
)

const (
	maxConnections = 8
	connectTimeout = 5 * time.Second
	maxIdle        = 20 * time.Second // after a network fault, each idle connection could hang a query
)

// connect opens a database without reading it. Only a writer creates and locks a directory.
func connect(location string, writer bool) (s *Store, err error) {
	switch scheme, _, isURL := strings.Cut(location, "://"); {
	case location == "":
		err = errors.New("the store needs a directory or a postgres:// URL")
	case !isURL:
		s, err = connectSQLite(location, writer)
	case scheme == "postgres" || scheme == "postgresql":
		s, err = connectPostgres(location)
	default:
		err = errors.New("the store's URL must begin with postgres://")
	}
	if err != nil {
		return nil, err
	}
	s.db.SetMaxOpenConns(maxConnections)
	s.db.SetMaxIdleConns(maxConnections)
	if s.shared {
		s.db.SetConnMaxIdleTime(maxIdle)
	}
	return s, nil
}

// beginPostgres makes the commit wait for the disk even where the server's setting is off,
// and has the server release the lock of a node that froze. The settings end with the
// transaction, so they hold behind a connection pooler too.
const beginPostgres = `BEGIN ISOLATION LEVEL READ COMMITTED;
SELECT set_config('idle_in_transaction_session_timeout', '10s', true), set_config('synchronous_commit',
	CASE current_setting('synchronous_commit') WHEN 'off' THEN 'on' ELSE current_setting('synchronous_commit') END, true)`

func connectPostgres(location string) (*Store, error) {
	config, err := pgx.ParseConfig(password.EscapeAt(location))
	if err != nil || password.Misread(location) { // its text may hold the password
		return nil, errors.New("the store's URL, or a file that it names, cannot be read: write postgres://USER@HOST:PORT/DATABASE, and percent-encode special characters")
	}
	if config.ConnectTimeout == 0 {
		config.ConnectTimeout = connectTimeout
	}
	if !strings.Contains(location, "default_query_exec_mode=") { // a pooler does not keep prepared statements
		config.DefaultQueryExecMode = pgx.QueryExecModeExec
	}
	return &Store{db: stdlib.OpenDB(*config), backend: backend{
		shared:         true,
		begin:          beginPostgres,
		lockMigrations: `SELECT pg_advisory_xact_lock(hashtext('evctl_registry'))`,
		present:        func() error { return nil },
	}}, nil
}

func connectSQLite(dir string, writer bool) (_ *Store, err error) {
	file, err := filepath.Abs(filepath.Join(dir, databaseFile))
	if err != nil {
		return nil, err
	}
	s := &Store{backend: backend{begin: "BEGIN IMMEDIATE"}}
	options := "mode=rw&_pragma=busy_timeout(5000)"
	if writer {
		if s.release, err = lockDirectory(dir); err != nil {
			return nil, err
		}
		defer func() {
			if err != nil {
				err = errors.Join(err, s.release())
			}
		}()
		if err := createFile(file); err != nil {
			return nil, err
		}
		options += "&_pragma=journal_mode(WAL)&_pragma=synchronous(FULL)&_pragma=fullfsync(1)"
	}
	opened, err := os.Stat(file)
	if err != nil {
		return nil, fmt.Errorf("%s holds no registry: %w", dir, err)
	}
	// SQLite goes on writing to a file that was removed.
	s.present = func() error {
		if now, err := os.Stat(file); err != nil || !os.SameFile(opened, now) {
			return fmt.Errorf("%w: %s was removed or replaced while in use", ErrDiverged, file)
		}
		return nil
	}
	path := "/" + strings.TrimPrefix(filepath.ToSlash(file), "/")
	s.db, err = sql.Open("sqlite", (&url.URL{Scheme: "file", Path: path, RawQuery: options}).String())
	return s, err
}

func lockDirectory(dir string) (unlock func() error, err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	unlock, err = filelock.Try(filepath.Join(dir, lockFile))
	if errors.Is(err, filelock.ErrLocked) {
		err = fmt.Errorf("%s is in use by another evctl: stop it, choose another directory, or use PostgreSQL for several servers", dir)
	}
	return unlock, err
}

// createFile creates an empty file that only its owner can read. It does not open an
// existing one, because closing that would release the process's POSIX locks on it.
func createFile(file string) error {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, os.ErrExist) {
		return nil
	}
	if err != nil {
		return err
	}
	return f.Close()
}
