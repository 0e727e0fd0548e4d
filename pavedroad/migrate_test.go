package pavedroad_test

import (
	"crypto/rand"
	"database/sql"
	"strings"
	"testing"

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
