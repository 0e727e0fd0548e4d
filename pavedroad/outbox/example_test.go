package outbox_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"log"
	"math"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// What a service has before it adopts the outbox.
var (
	ctx       context.Context
	pool      *pgxpool.Pool
	sqlDB     *sql.DB
	validator *envelope.Validator
)

func Example() {
	box := outbox.New(pavedroad.FromPGX(pool), validator)

	err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
		e := &envelope.Envelope{EventType: "order.paid", SchemaVersion: 1, AggregateType: "order", AggregateID: "o-1",
			Producer: "orders", CorrelationID: "r-1", Payload: json.RawMessage(`{"amount_minor":1200}`)}
		const pay = `UPDATE orders SET status = 'PAID', version = version + 1 WHERE id = $1 RETURNING version`
		if err := tx.QueryRow(ctx, pay, e.AggregateID).Scan(&e.AggregateVersion); err != nil {
			return err
		}
		return box.Insert(ctx, tx, "orders.events", e)
	})
	if err != nil {
		log.Print(err)
	}
}

func ExampleRelay() {
	publisher, err := franz.NewPublisher(kgo.SeedBrokers("localhost:9092"))
	if err != nil {
		log.Fatal(err)
	}
	defer publisher.Close()
	if err := outbox.NewRelay(pavedroad.FromSQL(sqlDB), publisher, outbox.RelayOptions{}).Run(ctx); err != nil {
		log.Print(err)
	}
}

// With Debezium, the pruner runs in the place of the relay.
func ExamplePruner() {
	if err := outbox.NewPruner(pavedroad.FromPGX(pool), outbox.PrunerOptions{}).Run(ctx); err != nil {
		log.Print(err)
	}
}

func ExampleOutbox_Status() {
	box := outbox.New(pavedroad.FromPGX(pool), validator)

	prometheus.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "outbox_oldest_unpublished_age_seconds"}, func() float64 {
		status, err := box.Status(ctx)
		if err != nil {
			return math.Inf(1) // an unknown age must raise the alert
		}
		return status.OldestAge.Seconds()
	}))
}
