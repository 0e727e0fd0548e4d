package pipeline

import (
	"context"
	"fmt"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// The modes are those of pgx that prepare no named statement.
func TestBehindPgBouncer(t *testing.T) {
	server := pgtest.Shared(t)
	for _, mode := range []string{"cache_describe", "exec", "simple_protocol"} {
		t.Run("pgx "+mode, func(t *testing.T) { testBehindPgBouncer(t, server, mode, openPGX) })
		t.Run("sql "+mode, func(t *testing.T) { testBehindPgBouncer(t, server, mode, openSQL) })
	}
}

func testBehindPgBouncer[Tx any](t *testing.T, server *pgtest.Cluster, mode string, open func(*testing.T, string) pavedroad.DB[Tx]) {
	const clients, orders = 4, 10
	ctx, url, bouncer := t.Context(), server.Database(t), server.PgBouncer(t)
	pooled := bouncer.URL(url) + "&default_query_exec_mode=" + mode
	s := newShop(t, open(t, pooled), func(context.Context, Tx, *envelope.Envelope) error { return nil })
	var load sync.WaitGroup
	for client := range clients {
		load.Go(func() {
			for i := range 2 * orders { // each is repeated
				s.order(ctx, fmt.Sprint(client, "-", i/2))
			}
		})
	}
	load.Wait()
	direct, err := pgx.Connect(ctx, url)
	must(t, err)
	defer direct.Close(ctx)
	await(t, "all events", func() bool {
		var done bool
		must(t, direct.QueryRow(ctx, "SELECT count(*) = $1 AND NOT EXISTS (SELECT FROM outbox) FROM inbox", clients*orders).Scan(&done))
		return done
	})

	if warnings := bouncer.Warnings(); len(warnings) > 0 {
		t.Errorf("PgBouncer logged %d warnings, such as %s", len(warnings), warnings[0])
	}

	// Open transactions take every server connection.
	var connections int
	must(t, direct.QueryRow(ctx, "SELECT count(*) - 1 FROM pg_stat_activity WHERE datname = current_database()").Scan(&connections))
	for range min(connections, 20) { // the size of PgBouncer's pool
		conn, err := pgx.Connect(ctx, pooled)
		must(t, err)
		defer conn.Close(ctx)
		tx, err := conn.Begin(ctx)
		must(t, err)
		defer tx.Rollback(ctx)
		var left string
		must(t, tx.QueryRow(ctx, `SELECT concat((SELECT string_agg(c, ' ') FROM pg_listening_channels() c),
			(SELECT string_agg(name, ' ') FROM pg_prepared_statements),
			(SELECT string_agg(locktype, ' ') FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()),
			(SELECT string_agg(name, ' ') FROM pg_settings WHERE source = 'session'))`).Scan(&left))
		if left != "" {
			t.Errorf("a server connection is left with %s", left)
		}
	}
	if log := s.stop(); log != "" {
		t.Errorf("the library logged:\n%s", log)
	}

	// The statements of failures and of operators.
	must(t, s.consumer.Handle(ctx, []byte("\xff\x00 is no event")))
	letters, err := s.consumer.DeadLetters(ctx, 0, 10)
	if must(t, err); len(letters) != 1 || letters[0].Status != inbox.Malformed || string(letters[0].Record) != "\xff\x00 is no event" {
		t.Fatalf("the dead letters are %+v", letters)
	}
	must(t, s.consumer.Discard(ctx, letters[0].ID))
	must(t, s.relay.Retry(ctx))
	_, err = s.box.Status(ctx)
	must(t, err)
}
