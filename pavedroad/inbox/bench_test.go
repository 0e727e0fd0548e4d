package inbox_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// BenchmarkInbox applies the events of 250 aggregates in turn, on one connection. The effect of
// an event is one row with its aggregate and payload.
func BenchmarkInbox(b *testing.B) {
	each := func(ctx context.Context, tx pgx.Tx, e *envelope.Envelope) error {
		_, err := tx.Exec(ctx, `INSERT INTO effects VALUES ($1, $2)`, e.AggregateID, string(e.Payload))
		return err
	}
	atOnce := func(ctx context.Context, tx pgx.Tx, events []*envelope.Envelope) error {
		var ids, payloads []string
		for _, e := range events {
			ids, payloads = append(ids, e.AggregateID), append(payloads, string(e.Payload))
		}
		_, err := tx.Exec(ctx, `INSERT INTO effects SELECT * FROM unnest($1::text[], $2::text[])`, ids, payloads)
		return err
	}
	server := pgtest.New(b, "fsync=on", "synchronous_commit=on", "full_page_writes=on")
	for _, flushed := range []string{"on", "off"} {
		for _, form := range []string{"Handle", "HandleBatch", "NewBatch"} {
			b.Run("synchronous_commit="+flushed+"/"+form, func(b *testing.B) {
				must := func(_ any, err error) {
					if err != nil {
						b.Fatal(err)
					}
				}
				pool, err := pgxpool.New(b.Context(), server.Database(b)+"&synchronous_commit="+flushed)
				must(nil, err)
				defer pool.Close()
				db, options := pavedroad.FromPGX(pool), inbox.Options{Name: "bench"}
				must(nil, pavedroad.Migrate(b.Context(), db, pavedroad.Inbox))
				must(pool.Exec(b.Context(), `CREATE TABLE effects (id TEXT, payload TEXT)`))
				c := inbox.New(db, options, each)
				if form == "NewBatch" {
					c = inbox.NewBatch(db, options, atOnce)
				}
				records := make([]inbox.Record, b.N)
				for i := range records {
					records[i].Value = fmt.Appendf(nil, `{"event_id":%q,"event_type":"ledger.entry_posted","schema_version":1,"aggregate_type":"account","aggregate_id":"%d",`+
						`"aggregate_version":%d,"occurred_at":"2026-10-01T12:00:00.000Z","producer":"ledger","correlation_id":"transfer-1",`+
						`"payload":{"transfer_id":1,"amount_minor":-500,"currency":"USD"}}`, envelope.NewEventID(), i%250, i/250+1)
				}
				b.ResetTimer()
				if form == "Handle" {
					for _, r := range records {
						must(nil, c.Handle(b.Context(), r.Value))
					}
				} else {
					must(c.HandleBatch(b.Context(), records))
				}
				b.StopTimer()
				b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "events/s")
				var effects int
				if must(nil, pool.QueryRow(b.Context(), `SELECT count(*) FROM effects`).Scan(&effects)); effects != b.N {
					b.Fatalf("%d effects of %d events", effects, b.N)
				}
			})
		}
	}
}
