package inboxtest_test

import (
	"context"
	"database/sql"
	"testing"

	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/inbox/inboxtest"
)

func ExampleRun() {
	var (
		t        *testing.T
		db       *sql.DB                  // empty, with the service's tables
		consumer *inbox.Consumer[*sql.Tx] // as the service creates it
	)
	inboxtest.Run(t, inboxtest.Test{
		Consumer: consumer, Topic: "orders.events", Evidence: "reports/full-replay.json",
		Effects: func(ctx context.Context) (n int, err error) {
			err = db.QueryRowContext(ctx, `SELECT count(*) FROM shipments`).Scan(&n)
			return n, err
		},
		Window: [][]byte{paid("a", 1, "EUR"), paid("b", 1, "EUR")},
		Poison: paid("a", 2, ""), Behind: paid("a", 3, "EUR"), Other: paid("b", 2, "EUR"),
	})
}
