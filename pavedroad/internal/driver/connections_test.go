package driver

import (
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

const poolSize = 6

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestFailover(t *testing.T) {
	server := pgtest.Shared(t)
	t.Run("pgx", func(t *testing.T) {
		testFailover(t, server, func(url string) DB[pgx.Tx] {
			pool, err := pgxpool.New(t.Context(), url+"&pool_max_conns=6")
			must(t, err)
			t.Cleanup(pool.Close)
			return PGX(pool)
		})
	})
	t.Run("sql", func(t *testing.T) {
		testFailover(t, server, func(url string) DB[*sql.Tx] {
			db, err := sql.Open("pgx", url)
			must(t, err)
			db.SetMaxOpenConns(poolSize)
			db.SetMaxIdleConns(poolSize)
			t.Cleanup(func() { db.Close() })
			return SQL(db)
		})
	})
}

func testFailover[Tx any](t *testing.T, server *pgtest.Cluster, open func(url string) DB[Tx]) {
	t.Parallel()
	ctx, proxy := t.Context(), server.Proxy(t, server.Database(t))
	db := open(proxy.URL).Watched(time.Minute)
	write := func() error {
		return db.Transact(ctx, func(_ Tx, q Querier) error {
			_, err := q.Exec(ctx, `CREATE TABLE IF NOT EXISTS entries ()`)
			return err
		})
	}
	beginOnAll := func() (all []Tx) {
		for range poolSize {
			tx, err := db.Begin(ctx)
			must(t, err)
			all = append(all, tx)
		}
		return all
	}

	for _, tx := range beginOnAll() {
		_, err := db.In(tx).Exec(ctx, `SET default_transaction_read_only = on`)
		must(t, errors.Join(err, db.In(tx).Commit(ctx)))
	}
	if err := write(); !isReadOnly(err) {
		t.Fatalf("a write on a read-only connection: %v", err)
	}
	must(t, write())

	const short = 100 * time.Millisecond
	slow, err := db.Begin(ctx)
	must(t, err)
	w := db.connections.in(slow).(*watch)
	if db.connections.sessionEnded(w.pid, time.Since(w.begun)) {
		t.Error("a live session has ended")
	}
	w.limit, w.begun = short, time.Now().Add(-time.Hour) // as if a new primary had given its id to another session
	w.monitor(db.connections.sessionEnded)
	if _, err := db.pool.in(slow).Exec(ctx, `SELECT pg_sleep(60)`); err == nil {
		t.Error("a statement of an ended session went on")
	}
	w.Rollback(ctx)

	all := beginOnAll()
	committing, handling := all[0], all[1]
	for _, tx := range all[2:] {
		must(t, db.In(tx).Commit(ctx))
	}
	for _, w := range db.connections.open.Range {
		w.(*watch).limit = short
	}
	db.connections.beginLimit = short
	proxy.Mute()
	if err := db.In(committing).Commit(ctx); !errors.Is(err, sqldriver.ErrBadConn) {
		t.Errorf("a commit on a mute connection: %v", err)
	}
	handled := make(chan error)
	go func() {
		_, err := db.pool.in(handling).Exec(ctx, `SELECT 1`)
		db.In(handling).Rollback(ctx)
		handled <- err
	}()
	must(t, write())
	if <-handled == nil {
		t.Error("a handler's statement succeeded on a mute connection")
	}
}
