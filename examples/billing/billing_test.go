package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/inbox/inboxtest"
)

// newService uses a schema of its own in the database of DATABASE_URL.
func newService(t *testing.T) *service {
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
	_, err = pool.Exec(t.Context(), "CREATE SCHEMA "+schema)
	check(t, err)
	check(t, migrate(t.Context(), pool))
	consumer, err := newConsumer(t.Context(), pool)
	check(t, err)
	return &service{pool: pool, consumer: consumer}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func entryPosted(account string, seq int, amount string) []byte {
	return fmt.Appendf(nil, `{"event_id":%q,"event_type":"ledger.entry_posted","schema_version":1,"schema_ref":"events/ledger.entry_posted@1",
		"aggregate_type":"account","aggregate_id":%q,"aggregate_version":%d,"writer_epoch":1,"origin_region":"us-east-1",
		"occurred_at":"2026-10-01T12:00:00.000Z","producer":"ledger","correlation_id":"transfer-1",
		"payload":{"transfer_id":1,"amount_minor":%s,"currency":"USD","balance_after_minor":0,"counter_account_id":9}}`,
		envelope.NewEventID(), account, seq, amount)
}

// TestFullReplay writes the evidence that contract.yaml names.
func TestFullReplay(t *testing.T) {
	s := newService(t)
	inboxtest.Run(t, inboxtest.Test{
		Consumer: s.consumer,
		Topic:    topic,
		Effects: func(ctx context.Context) (n int, err error) {
			err = s.pool.QueryRow(ctx, `SELECT coalesce(sum(entries), 0) FROM billing_accounts`).Scan(&n)
			return n, err
		},
		Window:   [][]byte{entryPosted("1", 1, "-500"), entryPosted("2", 1, "500"), entryPosted("1", 2, "200"), entryPosted("2", 2, "-200")},
		Poison:   entryPosted("1", 3, `"ten"`),
		Behind:   entryPosted("1", 4, "-30"),
		Other:    entryPosted("2", 3, "30"),
		Evidence: "evidence/replay.json",
	})
}

func TestBothEnvelopesAreBilled(t *testing.T) {
	s := newService(t)
	for seq := 1; seq <= 56; seq++ {
		check(t, s.consumer.Handle(t.Context(), entryPosted("1001", seq, "1")))
	}
	for _, event := range []string{
		`{"event_id":"0192a7b1-4e2c-7d11-8a9b-3c5d6e7f8a90","event_type":"ledger.entry_posted","schema_version":1,"aggregate_type":"account","aggregate_id":"1001","aggregate_version":57,"occurred_at":"2026-09-27T18:04:11.093Z","producer":"ledger-service","correlation_id":"req_a81f","payload":{"transfer_id":88210045,"amount_minor":-2500,"currency":"USD","balance_after_minor":47500,"counter_account_id":2002}}`,
		`{"event_id":"0192b3c8-11d4-7e5a-b0c1-2d3e4f5a6b7c","event_type":"ledger.entry_posted","schema_version":3,"schema_ref":"events/ledger.entry_posted@3","aggregate_type":"account","aggregate_id":"1001","aggregate_version":58,"writer_epoch":1,"origin_region":"us-east-1","occurred_at":"2026-09-27T19:12:40.551Z","producer":"ledger-service","correlation_id":"req_c02e","traceparent":"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01","payload":{"transfer_id":88210391,"amount_minor":1500,"currency":"USD","balance_after_minor":49000,"counter_account_id":7702}}`,
	} {
		check(t, s.consumer.Handle(t.Context(), []byte(event)))
	}
	var entries, balance int
	check(t, s.pool.QueryRow(t.Context(), `SELECT entries, balance_minor FROM billing_accounts`).Scan(&entries, &balance))
	if entries != 58 || balance != 56-2500+1500 {
		t.Errorf("got %d entries with the balance %d", entries, balance)
	}
}

func TestReconcile(t *testing.T) {
	s := newService(t)
	check(t, s.consumer.Handle(t.Context(), entryPosted("1", 1, "500")))
	for _, c := range []struct {
		name         string
		id           int // the ledger's only account
		seq, balance int
		second       string // the ledger's second entry, posted after the list was read
		billed       string // the statement that changes billing's totals
		differences  int
	}{
		{"equal", 1, 1, 500, "", "", 0},
		{"lost", 1, 2, 520, "", "", 1},
		{"wrong amount", 1, 1, 499, "", "", 1},
		{"ahead of the ledger", 1, 0, 0, "", "", 1},
		{"unknown to the ledger", 2, 0, 0, "", "", 1},
		{"doubled", 1, 1, 500, "", "UPDATE billing_accounts SET entries = 2, balance_minor = 520", 1},
		{"both have moved on", 1, 1, 500, `{"balance_after_minor":520}`, "", 0},
		{"moved on with a wrong amount", 1, 1, 500, `{"balance_after_minor":519}`, "", 1},
		{"no effect", 1, 1, 500, "", "DELETE FROM billing_accounts", 1},
	} {
		_, err := s.pool.Exec(t.Context(), c.billed)
		check(t, err)
		ledger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch r.URL.String() {
			case "/accounts?after=0":
				fmt.Fprintf(w, `{"items":[{"account_id":%d,"entry_seq":%d,"balance_minor":%d}]}`, c.id, c.seq, c.balance)
			case "/accounts/1/entries?after=1":
				fmt.Fprintf(w, `{"items":[%s]}`, c.second)
			default:
				fmt.Fprint(w, `{"items":[]}`)
			}
		}))
		s.ledger = ledgerAPI{ledger.URL, []string{"token"}}
		got, err := s.reconcile(t.Context(), 0)
		ledger.Close()
		if err != nil || len(got) != c.differences {
			t.Errorf("%s: got %q, %v; want %d differences", c.name, got, err, c.differences)
		}
	}
}
