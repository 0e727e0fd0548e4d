package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// newPool uses a schema of its own in the database of DATABASE_URL. It leaves out the
// publication, whose name belongs to the whole database.
func newPool(t *testing.T) *pgxpool.Pool {
	if os.Getenv("DATABASE_URL") == "" {
		t.Skip("set DATABASE_URL to a PostgreSQL database")
	}
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	check(t, err)
	schema := `"test_` + rand.Text() + `"`
	config.ConnConfig.RuntimeParams["search_path"] = schema
	pool, err := pgxpool.NewWithConfig(t.Context(), config)
	check(t, err)
	t.Cleanup(func() {
		defer pool.Close()
		_, err := pool.Exec(context.Background(), "DROP SCHEMA "+schema+" CASCADE")
		check(t, err)
	})
	_, err = pool.Exec(t.Context(), "CREATE SCHEMA "+schema+`;
		CREATE TABLE migrations (name TEXT PRIMARY KEY); INSERT INTO migrations VALUES ('db/0003_cdc.sql')`)
	check(t, err)
	check(t, migrate(t.Context(), pool))
	return pool
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTransfers(t *testing.T) {
	pool := newPool(t)
	validator, err := newValidator(t.Context())
	check(t, err)
	db, api := pavedroad.FromPGX(pool), http.NewServeMux()
	s := &service{pool, idempotency.New(db, idempotency.Options{Tenant: tenantOf}), outbox.New(db, validator), "us-east-1"}
	s.route(api)
	post := func(token, path, key, body string) int {
		r, w := httptest.NewRequest("POST", path, strings.NewReader(body)), httptest.NewRecorder()
		r.Header = http.Header{"Authorization": {"Bearer " + token}, "Idempotency-Key": {key}, "Traceparent": {"malformed"}}
		authenticate("a=shop,b=other", api).ServeHTTP(w, r)
		return w.Code
	}
	move := func(token, key string, from, to, amount, want int) {
		body := fmt.Sprintf(`{"from_account_id":%d,"to_account_id":%d,"amount_minor":%d,"currency":"USD"}`, from, to, amount)
		if got := post(token, "/transfers", key, body); got != want {
			t.Errorf("%s: got %d, want %d", body, got, want)
		}
	}
	for _, kind := range []string{"SYSTEM", "USER"} {
		post("a", "/accounts", idempotency.NewKey(), `{"currency":"USD","kind":"`+kind+`"}`)
	}

	refused := idempotency.NewKey()
	move("a", refused, 2, 1, 5, 422)
	move("a", idempotency.NewKey(), 1, 2, 100, 201)
	move("a", refused, 2, 1, 5, 422)              // the refusal is stored
	move("b", idempotency.NewKey(), 2, 1, 5, 422) // another tenant's accounts
	move("c", idempotency.NewKey(), 2, 1, 5, 401)
	move("a", idempotency.NewKey(), 1, 2, -5, 400)

	var opposite sync.WaitGroup
	for i := range 40 {
		opposite.Go(func() {
			key := idempotency.NewKey()
			move("a", key, 1+i%2, 2-i%2, 5, 201)
			move("a", key, 1+i%2, 2-i%2, 5, 201)
		})
	}
	opposite.Wait()

	var got string
	check(t, pool.QueryRow(t.Context(), `
		SELECT string_agg(concat_ws(' ', balance_minor, entry_seq, events, last), ', ' ORDER BY account_id) FROM accounts,
		LATERAL (SELECT count(*) AS events, max(aggregate_version) AS last FROM outbox WHERE aggregateid = account_id::text) o`).Scan(&got))
	if want := "-100 41 41 41, 100 41 41 41"; got != want {
		t.Errorf("balance, entry_seq, events and last version: got %s, want %s", got, want)
	}
}
