package pavedroad_test

import (
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

func TestMigrate(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	db, err := sql.Open("pgx", url)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	pool := connect(t, url)
	tables := func() (names string) {
		if err := db.QueryRow(`SELECT concat_ws(' ', to_regclass('idempotency_keys'), to_regclass('outbox'), to_regclass('inbox'))`).Scan(&names); err != nil {
			t.Fatal(err)
		}
		return names
	}

	printed, err := pavedroad.Migrations(pavedroad.Outbox)
	if err == nil {
		_, err = db.Exec(printed)
	}
	if got := tables(); err != nil || got != "outbox" {
		t.Fatalf("the printed migrations made %q: %v", got, err)
	}

	var starts errgroup.Group
	for range 4 {
		starts.Go(func() error { return pavedroad.Migrate(t.Context(), pavedroad.FromSQL(db)) })
		starts.Go(func() error { return pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool)) })
	}
	if err := starts.Wait(); err != nil || tables() != "idempotency_keys outbox inbox" {
		t.Errorf("concurrent starts made %q: %v", tables(), err)
	}
}

// released returns a database with the first migration of a part, and the text of the second.
func released(t *testing.T, part pavedroad.Part) (*pgxpool.Pool, string) {
	pool := connect(t, pgtest.Shared(t).Database(t))
	all, err := pavedroad.Migrations(part)
	if err != nil {
		t.Fatal(err)
	}
	first, second, _ := strings.Cut(all, "-- pavedroad "+string(part)+"/0002")
	run(t, pool, first)
	return pool, second
}

func TestMigrateBesideALongTransaction(t *testing.T) {
	for part, table := range map[pavedroad.Part]string{pavedroad.Idempotency: "idempotency_keys", pavedroad.Inbox: "inbox"} {
		pool, _ := released(t, part)
		long, err := pool.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer long.Rollback(t.Context())
		if _, err := long.Exec(t.Context(), "DELETE FROM "+table); err != nil {
			t.Fatal(err)
		}
		var replicas errgroup.Group // in turn, they would exceed their statement_timeout
		for range 8 {
			db := pavedroad.FromPGX(connect(t, pool.Config().ConnString()+"&statement_timeout=8s"))
			replicas.Go(func() error { return pavedroad.Migrate(t.Context(), db) })
		}
		if err := replicas.Wait(); err != nil {
			t.Fatalf("%s: %v", part, err)
		}
		left, err := pavedroad.Pending(t.Context(), pavedroad.FromPGX(pool))
		if err != nil || !strings.Contains(left, string(part)+"/0002") || strings.Count(left, "-- pavedroad ") != strings.Count(left, "-- pavedroad "+string(part)) {
			t.Fatalf("%s: %v; pending:\n%s", part, err, left)
		}

		patient := pavedroad.FromPGX(connect(t, pool.Config().ConnString()+"&lock_timeout=1min"))
		var migration errgroup.Group
		migration.Go(func() error { return pavedroad.Migrate(t.Context(), patient) })
		time.Sleep(2500 * time.Millisecond)
		ended := errors.Join(long.Rollback(t.Context()), migration.Wait())
		if left, err := pavedroad.Pending(t.Context(), patient); ended != nil || err != nil || left != "" {
			t.Errorf("%s, with the session's lock_timeout: %v, %v; pending:\n%s", part, ended, err, left)
		}
	}
}

func TestMigrateALargeTable(t *testing.T) {
	pool, text := released(t, pavedroad.Idempotency)
	run(t, pool, `ALTER TABLE idempotency_keys SET (fillfactor = 10); INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at)
		SELECT 'acme', 'pay', n, repeat('x', 500)::bytea, true, now() FROM generate_series(1, 8500) n`)
	want := func(when string, waits bool) {
		t.Helper()
		db := pavedroad.FromPGX(pool)
		if err := pavedroad.Migrate(t.Context(), db); err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		left, err := pavedroad.Pending(t.Context(), db)
		if err != nil || strings.Contains(left, "idempotency/0002") != waits || strings.Contains(left, "outbox/") {
			t.Fatalf("%s: %v; pending:\n%s", when, err, left)
		}
	}
	for line := range strings.Lines(text) {
		if statement, ok := strings.CutPrefix(line, "--   "); ok {
			want("before "+statement, true)
			run(t, pool, statement)
		}
	}
	const valid = "UPDATE pg_index SET indisvalid = %t WHERE indexrelid = 'idempotency_keys_by_content'::regclass"
	run(t, pool, fmt.Sprintf(valid, false))
	want("after a build that failed", true)
	run(t, pool, fmt.Sprintf(valid, true))
	want("with both indexes", false)
}

func TestUpgradeByAnotherRole(t *testing.T) {
	for _, part := range []pavedroad.Part{pavedroad.Idempotency, pavedroad.Inbox} {
		owner, _ := released(t, part)
		role := "service_" + strings.ToLower(rand.Text())
		run(t, owner, fmt.Sprintf(`CREATE ROLE %s LOGIN; GRANT CREATE ON SCHEMA public TO %[1]s;
			GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO %[1]s`, role))
		service := pavedroad.FromPGX(connect(t, strings.Replace(owner.Config().ConnString(), "test@", role+"@", 1)))
		if err := pavedroad.Migrate(t.Context(), service, part); err != nil {
			t.Errorf("%s: %v", part, err)
		}
		if left, err := pavedroad.Pending(t.Context(), service, part); err != nil || !strings.Contains(left, string(part)+"/0002") {
			t.Errorf("%s: %v; pending:\n%s", part, err, left)
		}
	}
}

func TestUnknownPart(t *testing.T) {
	if _, err := pavedroad.Migrations("Outbox"); err == nil || !strings.Contains(err.Error(), `"Outbox"`) {
		t.Errorf("got %v", err)
	}
}

func TestMigrateInASchema(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	owner := connect(t, url)
	role := "service_" + strings.ToLower(rand.Text())
	run(t, owner, "CREATE TABLE outbox (n int); CREATE ROLE "+role+" LOGIN")
	if err := pavedroad.Migrate(t.Context(), pavedroad.FromPGX(owner)); err == nil || !strings.Contains(err.Error(), "InSchema") {
		t.Errorf("beside an outbox: %v", err)
	}

	const schema = `Paved 'road"`
	db := pavedroad.FromPGX(owner).InSchema(schema)
	printed, err := pavedroad.MigrationsIn(schema, pavedroad.Inbox)
	if err != nil {
		t.Fatal(err)
	}
	run(t, owner, printed)
	if text, err := pavedroad.Pending(t.Context(), db); err != nil || !strings.Contains(text, "-- pavedroad outbox/0001") || strings.Contains(text, "-- pavedroad inbox/") {
		t.Errorf("pending: %v\n%s", err, text)
	}
	if err := pavedroad.Migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	var public string
	err = owner.QueryRow(t.Context(), `SELECT string_agg(relname, ' ') FROM pg_class WHERE relnamespace = 'public'::regnamespace`).Scan(&public)
	if err != nil || public != "outbox" {
		t.Errorf("the schema public has %q: %v", public, err)
	}

	name := pgx.Identifier{schema}.Sanitize()
	run(t, owner, "GRANT USAGE ON SCHEMA "+name+" TO "+role+"; GRANT SELECT ON "+name+".pavedroad_migrations TO "+role)
	run(t, owner, "ALTER ROLE "+role+" SET search_path = public, "+name)
	service := pavedroad.FromPGX(connect(t, strings.Replace(url, "test@", role+"@", 1)))
	for _, db := range []pavedroad.DB[pgx.Tx]{service, service.InSchema(schema)} {
		if err := pavedroad.Migrate(t.Context(), db); err != nil {
			t.Errorf("without the right to create: %v", err)
		}
	}
}

func TestIsolation(t *testing.T) {
	url := pgtest.Shared(t).Database(t) + "&default_transaction_isolation=serializable"
	db, err := sql.Open("pgx", url)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	testIsolation(t, pavedroad.FromSQL(db))
	testIsolation(t, pavedroad.FromPGX(connect(t, url)))
}

func testIsolation[Tx any](t *testing.T, db pavedroad.DB[Tx]) {
	for want, db := range map[string]pavedroad.DB[Tx]{"serializable": db, "repeatable read": db.WithIsolation(sql.LevelRepeatableRead)} {
		var got string
		err := driver.DB[Tx](db).Transact(t.Context(), func(_ Tx, q driver.Querier) error {
			return driver.QueryRow(t.Context(), q, []any{&got}, "SHOW transaction_isolation")
		})
		if err != nil || got != want {
			t.Errorf("got %q, %v; want %s", got, err, want)
		}
	}
}

func connect(t *testing.T, url string) *pgxpool.Pool {
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return pool
}

func run(t *testing.T, pool *pgxpool.Pool, statements string) {
	t.Helper()
	if _, err := pool.Exec(t.Context(), statements); err != nil {
		t.Fatal(err)
	}
}
