// Package pipeline tests a request's whole way: middleware, outbox, relay, kfake and inbox.
package pipeline

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	_ "github.com/jackc/pgx/v5/stdlib"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/outbox"
)

const topic = "orders.events"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting for " + what)
		}
	}
}

func openPGX(t *testing.T, url string) pavedroad.DB[pgx.Tx] {
	pool, err := pgxpool.New(t.Context(), url)
	must(t, err)
	t.Cleanup(pool.Close)
	return pavedroad.FromPGX(pool)
}

func openSQL(t *testing.T, url string) pavedroad.DB[*sql.Tx] {
	pool, err := sql.Open("pgx", url)
	must(t, err)
	t.Cleanup(func() { pool.Close() })
	return pavedroad.FromSQL(pool)
}

// A shop answers POST /orders/{id} with an event, and consumes its own events.
type shop[Tx any] struct {
	*testing.T
	routes   *http.ServeMux
	box      *outbox.Outbox[Tx]
	relay    *outbox.Relay
	consumer *inbox.Consumer[Tx]
	brokers  []string
	// stop ends the loops, and returns the library's warnings.
	stop func() string
}

func newShop[Tx any](t *testing.T, db pavedroad.DB[Tx], handle func(context.Context, Tx, *envelope.Envelope) error) shop[Tx] {
	must(t, pavedroad.Migrate(t.Context(), db))
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(4, topic))
	must(t, err)
	t.Cleanup(cluster.Close)
	source, err := envelope.FromFS(fstest.MapFS{"events/order.placed/1.json": {Data: []byte(`{"type":"object","properties":{"traceparent":{"type":"string"}}}`)}})
	must(t, err)
	validator, err := envelope.NewValidator(t.Context(), source, envelope.Options{})
	must(t, err)
	publisher, err := franz.NewPublisher(kgo.SeedBrokers(cluster.ListenAddrs()...))
	must(t, err)
	t.Cleanup(publisher.Close)

	var warnings bytes.Buffer
	log := slog.New(slog.NewTextHandler(&warnings, &slog.HandlerOptions{Level: slog.LevelWarn}))
	s := shop[Tx]{
		T: t, routes: http.NewServeMux(), box: outbox.New(db, validator), brokers: cluster.ListenAddrs(),
		relay:    outbox.NewRelay(db, publisher, outbox.RelayOptions{Logger: log}),
		consumer: inbox.New(db, inbox.Options{Name: "shipping", Logger: log}, handle),
	}
	keys := idempotency.New(db, idempotency.Options{Tenant: func(*http.Request) string { return "shop" }, Routes: s.routes, Logger: log})
	s.routes.Handle("POST /orders/{id}", keys.Handle("place", func(w http.ResponseWriter, r *http.Request) error {
		tx, err := keys.Tx(r.Context())
		if err == nil {
			err = s.box.Insert(r.Context(), tx, topic, placed(r.PathValue("id")))
		}
		w.WriteHeader(http.StatusCreated)
		w.Write([]byte(r.PathValue("id")))
		return err
	}))

	ctx, cancel := context.WithCancel(t.Context())
	var loops sync.WaitGroup
	loops.Go(func() { keys.Run(ctx) })
	loops.Go(func() { s.relay.Run(ctx) })
	loops.Go(func() { s.consumer.Run(ctx) })
	loops.Go(func() {
		franz.Consume(ctx, franz.ConsumeOptions{Brokers: s.brokers, Group: "shipping", Topics: []string{topic}, Logger: log}, s.consumer.Handle)
	})
	s.stop = func() string { cancel(); loops.Wait(); return warnings.String() }
	t.Cleanup(func() { s.stop() })
	return s
}

// placed has a field in its payload that must not be taken for the envelope's.
func placed(id string) *envelope.Envelope {
	return &envelope.Envelope{EventType: "order.placed", SchemaVersion: 1, AggregateType: "order", AggregateID: id, AggregateVersion: 1,
		Producer: "shop", CorrelationID: id, Payload: json.RawMessage(`{"traceparent":"of the payload"}`)}
}

func (s shop[Tx]) order(ctx context.Context, id string) {
	r, w := httptest.NewRequestWithContext(ctx, "POST", "/orders/"+id, strings.NewReader("{}")), httptest.NewRecorder()
	r.Header.Set("Idempotency-Key", "the-key-of-order-"+id)
	if s.routes.ServeHTTP(w, r); w.Code != http.StatusCreated || w.Body.String() != id {
		s.Errorf("order %s: %d %s", id, w.Code, w.Body)
	}
}
