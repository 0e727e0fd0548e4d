package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// newPool uses a schema of its own in the database of DATABASE_URL. It leaves out the
// publication, whose name belongs to the whole database. sent counts the bytes sent to the database.
func newPool(t *testing.T, sent *atomic.Int64) *pgxpool.Pool {
	if os.Getenv("DATABASE_URL") == "" {
		t.Skip("set DATABASE_URL to a PostgreSQL database")
	}
	config, err := pgxpool.ParseConfig(os.Getenv("DATABASE_URL"))
	check(t, err)
	schema := `"test_` + rand.Text() + `"`
	config.ConnConfig.RuntimeParams["search_path"] = schema
	dial := config.ConnConfig.DialFunc
	config.ConnConfig.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		return countingConn{conn, sent}, err
	}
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

type countingConn struct {
	net.Conn
	sent *atomic.Int64
}

func (c countingConn) Write(p []byte) (int, error) {
	c.sent.Add(int64(len(p)))
	return c.Conn.Write(p)
}

// A ledger is the service with the tokens "a" for the tenant shop and "b" for another.
type ledger struct {
	http.Handler
	t    *testing.T
	pool *pgxpool.Pool
	sent atomic.Int64
}

func newLedger(t *testing.T) *ledger {
	l := &ledger{t: t}
	l.pool = newPool(t, &l.sent)
	validator, err := newValidator(t.Context())
	check(t, err)
	db, api := pavedroad.FromPGX(l.pool), http.NewServeMux()
	keys := idempotency.New(db, idempotency.Options{Tenant: tenantOf, Routes: api})
	s := &service{pool: l.pool, keys: keys, outbox: outbox.New(db, validator), region: "us-east-1"}
	s.route(api)
	l.Handler = authenticate("a=shop,b=other", api)
	return l
}

// newRequest takes a line such as "POST /transfers".
func newRequest(token, key, line, body string) *http.Request {
	method, path, _ := strings.Cut(line, " ")
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Header = http.Header{"Authorization": {"Bearer " + token}, "Idempotency-Key": {key}, "Traceparent": {"malformed"}}
	return r
}

// send returns the body of a response with the wanted status.
func (l *ledger) send(status int, token, key, line, body string) string {
	l.t.Helper()
	w := httptest.NewRecorder()
	l.ServeHTTP(w, newRequest(token, key, line, body))
	if w.Code != status {
		l.t.Errorf("%s %.200s: got %d %s, want %d", line, body, w.Code, w.Body, status)
	}
	return strings.TrimSpace(w.Body.String())
}

func (l *ledger) exec(statements string) {
	l.t.Helper()
	_, err := l.pool.Exec(l.t.Context(), statements)
	check(l.t, err)
}

func (l *ledger) want(want, query string) {
	l.t.Helper()
	var got string
	check(l.t, l.pool.QueryRow(l.t.Context(), "SELECT ("+query+")::text").Scan(&got))
	if got != want {
		l.t.Errorf("%s: got %s, want %s", query, got, want)
	}
}

func transferOf(from, to, amount int) string {
	return fmt.Sprintf(`{"from_account_id":%d,"to_account_id":%d,"amount_minor":%d,"currency":"USD"}`, from, to, amount)
}

func TestTransferOnBothRoutes(t *testing.T) {
	const (
		key     = "5d0c7e2a-1b4f-4e9a-8c3d-7f6a2b1e9d05"
		request = `{ "from_account_id": 1001, "to_account_id": 2002, "amount_minor": 2500, "currency": "USD", "reference": "inv_7731" }`
		answer  = `{"transfer_id": 88210045, "status": "POSTED", "entries": [
			{ "account_id": 1001, "amount_minor": -2500, "balance_after_minor": 47500, "entry_seq": 57 },
			{ "account_id": 2002, "amount_minor": 2500, "balance_after_minor": 12500, "entry_seq": 12 }]}`
		event = `{"event_type": "ledger.entry_posted", "schema_version": 1, "aggregate_type": "account", "aggregate_id": "1001", "aggregate_version": 57,
			"payload": { "transfer_id": 88210045, "amount_minor": -2500, "currency": "USD", "balance_after_minor": 47500, "counter_account_id": 2002 }}`
	)
	l := newLedger(t)
	l.exec(`ALTER TABLE transfers ALTER transfer_id RESTART 88210045;
		INSERT INTO accounts OVERRIDING SYSTEM VALUE VALUES (1001, 'shop', 'USER', 'USD', '', 50000, 56), (2002, 'shop', 'USER', 'USD', '', 10000, 11)`)

	got := l.send(201, "a", key, "POST /v1/transfers", request)
	l.want("true", fmt.Sprintf(`'%s'::jsonb @> '%s'`, got, answer))
	l.want("1", fmt.Sprintf(`SELECT count(*) FROM outbox WHERE payload::jsonb @> '%s'`, event))

	l.send(201, "a", key, "POST /v1/transfers", request)
	l.send(422, "a", key, "POST /transfers", request)
	l.want("1", "SELECT count(*) FROM transfers")

	if found := l.send(200, "a", "", "GET /operations/"+key, ""); !strings.Contains(found, got) {
		t.Errorf("the lookup lacks the answer: %s", found)
	}
	l.send(404, "b", "", "GET /operations/"+key, "")
}

func TestTransfers(t *testing.T) {
	l := newLedger(t)
	move := func(token, key string, from, to, amount, want int) {
		l.send(want, token, key, "POST /transfers", transferOf(from, to, amount))
	}
	for _, kind := range []string{"SYSTEM", "USER"} {
		l.send(201, "a", idempotency.NewKey(), "POST /accounts", `{"currency":"USD","kind":"`+kind+`"}`)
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
	check(t, l.pool.QueryRow(t.Context(), `
		SELECT string_agg(concat_ws(' ', balance_minor, entry_seq, events, last), ', ' ORDER BY account_id) FROM accounts,
		LATERAL (SELECT count(*) AS events, max(aggregate_version) AS last FROM outbox WHERE aggregateid = account_id::text) o`).Scan(&got))
	if want := "-100 41 41 41, 100 41 41 41"; got != want {
		t.Errorf("balance, entry_seq, events and last version: got %s, want %s", got, want)
	}
}
