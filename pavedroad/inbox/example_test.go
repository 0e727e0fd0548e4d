package inbox_test

import (
	"context"
	"database/sql"
	"log"
	"os"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func Example() {
	ctx := context.Background()
	pool, err := sql.Open("pgx", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	db := pavedroad.FromSQL(pool)
	if err := pavedroad.Migrate(ctx, db, pavedroad.Inbox); err != nil {
		log.Fatal(err)
	}
	c := inbox.New(db, inbox.Options{Name: "fulfillment", Types: []string{"order.paid"}},
		func(ctx context.Context, tx *sql.Tx, e *envelope.Envelope) error {
			_, err := tx.ExecContext(ctx, `INSERT INTO shipments (order_id) VALUES ($1)`, e.AggregateID)
			return err
		})
	go c.Run(ctx)
	kafka := franz.ConsumeOptions{Brokers: []string{"localhost:9092"}, Group: "fulfillment", Topics: []string{"orders.events"}}
	if err := franz.Consume(ctx, kafka, c.Handle); err != nil {
		log.Fatal(err)
	}
}

// After a fix to the handler, replay the events that it rejected.
func ExampleConsumer_Replay() {
	var c *inbox.Consumer[*sql.Tx] // from inbox.New
	ctx := context.Background()
	letters, err := c.DeadLetters(ctx, 0, 100)
	if err != nil {
		log.Fatal(err)
	}
	for _, d := range letters {
		if d.Status == inbox.Dead {
			log.Println(d.AggregateID, c.Replay(ctx, d.ID))
		}
	}
}
