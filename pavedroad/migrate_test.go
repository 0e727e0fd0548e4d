package pavedroad_test

import (
	"database/sql"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
)

func TestMigrate(t *testing.T) {
	url := pgtest.Shared(t).Database(t)
	db, err := sql.Open("pgx", url)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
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
