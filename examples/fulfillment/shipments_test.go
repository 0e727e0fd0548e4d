package main

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox/inboxtest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// database creates the tables in a schema of their own.
func database(t *testing.T) *sql.DB {
	if os.Getenv("DATABASE_URL") == "" {
		t.Skip("set DATABASE_URL to a PostgreSQL database")
	}
	schema, address := "test_"+strings.ToLower(rand.Text()), must(url.Parse(os.Getenv("DATABASE_URL")))
	query := address.Query()
	query.Set("search_path", schema)
	address.RawQuery = query.Encode()
	db := must(sql.Open("pgx", address.String()))
	must(db.Exec("CREATE SCHEMA " + schema))
	t.Cleanup(func() {
		must(db.Exec("DROP SCHEMA " + schema + " CASCADE"))
		db.Close()
	})
	if err := migrate(t.Context(), db); err != nil {
		t.Fatal(err)
	}
	return db
}

func event(eventType, order string, version, quantity int64) []byte {
	return must(json.Marshal(envelope.Envelope{
		EventID: envelope.NewEventID(), EventType: eventType, SchemaVersion: 1, SchemaRef: "events/" + eventType + "@1",
		AggregateType: "order", AggregateID: order, AggregateVersion: version, WriterEpoch: 1, OriginRegion: "eu-west-1",
		OccurredAt: envelope.Timestamp(time.Now()), Producer: "orders", CorrelationID: order,
		Payload: fmt.Appendf(nil, `{"order_id": %q, "reference": "cart", "sku": "mug", "quantity": %d, "amount_minor": 2400, "currency": "EUR"}`, order, quantity),
	}))
}

// TestFullReplay writes the evidence that contract.yaml names.
func TestFullReplay(t *testing.T) {
	db := database(t)
	inboxtest.Run(t, inboxtest.Test{
		Consumer: must(newConsumer(t.Context(), db)),
		Topic:    "orders.events",
		Effects: func(ctx context.Context) (n int, err error) {
			err = db.QueryRowContext(ctx, "SELECT count(*) FROM shipments").Scan(&n)
			return n, err
		},
		Window: [][]byte{
			event("order.placed", "a", 1, 1), event("order.placed", "b", 1, 1), event("order.paid", "a", 2, 1),
			event("order.placed", "c", 1, 1), event("order.placed", "d", 1, 1), event("order.paid", "b", 2, 1),
		},
		Poison:   event("order.paid", "c", 2, 0), // the schema's minimum is 1
		Behind:   event("order.paid", "c", 3, 1),
		Other:    event("order.paid", "d", 2, 1),
		Evidence: "evidence/replay.json",
	})
}

func TestDeadLetterIsListedAndReplayed(t *testing.T) {
	db := database(t)
	consumer := must(newConsumer(t.Context(), db))
	wantPage := func(path, text string) {
		t.Helper()
		w := httptest.NewRecorder()
		routes(db, consumer, new(franz.Metrics)).ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		if strings.Count(w.Body.String(), text) != 1 {
			t.Errorf("%s: got %s, want %s once", path, w.Body, text)
		}
	}
	must(db.Exec("ALTER TABLE shipments ADD CONSTRAINT small CHECK (quantity < 10)"))
	for _, e := range [][]byte{event("order.placed", "a", 1, 10), event("order.paid", "a", 2, 10)} {
		if err := consumer.Handle(t.Context(), e); err != nil {
			t.Fatal(err)
		}
	}
	wantPage("/metrics", `inbox_dead_letters{consumer="fulfillment",status="dead"} 1`)

	must(db.Exec("ALTER TABLE shipments DROP CONSTRAINT small"))
	t.Setenv("ADMIN_TOKENS", "secret=ann")
	for token, want := range map[string]int{"": 401, "ann": 401, "secret": 200} {
		w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/v1/admin/dead-letters/1/replay", nil)
		r.Header.Set("Authorization", "Bearer "+token)
		if routes(db, consumer, new(franz.Metrics)).ServeHTTP(w, r); w.Code != want {
			t.Errorf("with the token %q: got %d %s, want %d", token, w.Code, w.Body, want)
		}
	}
	wantPage("/shipments?order_id=a", "shipment_id")
	wantPage("/metrics", `inbox_dead_letters{consumer="fulfillment",status="dead"} 0`)
}

func TestLibraryMigrationsAreCurrent(t *testing.T) {
	var saved string
	for _, file := range must(filepath.Glob("db/*.sql")) {
		saved += string(must(os.ReadFile(file)))
	}
	for migration := range strings.SplitSeq(must(pavedroad.Migrations(pavedroad.Inbox)), "\n-- pavedroad ") {
		if !strings.Contains(saved, migration) {
			t.Errorf("db/ lacks a migration of the library:\n%s", migration)
		}
	}
}
