package inbox_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func TestDeadLetterHasItsOrigin(t *testing.T) {
	pool, err := pgxpool.New(t.Context(), pgtest.Shared(t).Database(t))
	must(t, err)
	t.Cleanup(pool.Close)
	must(t, pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Inbox))
	c := inbox.New(pavedroad.FromPGX(pool), inbox.Options{Name: "test"}, func(context.Context, pgx.Tx, *envelope.Envelope) error { return nil })
	b := newBroker(t)
	b.produce(5, []byte("first"))
	b.produce(5, []byte("second"))
	b.consume("test", c.Handle)
	b.awaitOffsets("test", [partitions]int64{5: 2})
	list, err := c.DeadLetters(t.Context(), 0, 10)
	if want := (inbox.Origin{Topic: topic, Partition: 5, Offset: 1}); err != nil || len(list) != 2 || list[1].Origin != want {
		t.Errorf("got %+v, %v; want the origin %v", list, err, want)
	}
}
