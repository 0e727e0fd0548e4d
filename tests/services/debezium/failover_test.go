//go:build debezium

package debezium_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func TestFailover(t *testing.T) {
	s := newSystem(t)
	old := s.primary
	old.openAccounts()
	stop, published := old.load(), s.follow()
	old.awaitTransfers(50)
	published.awaitLast(old)
	consumer := s.consumer()
	standby, err := old.server.Standby()
	check(t, err)
	next := s.site(standby)
	old.awaitTransfers(100)
	recovery := []string{"outbox", "recover", "--database", next.url, "--broker", s.broker, "--slot", slot, "--since", "1h", "--epoch", "2", "--yes"}
	s.command(2, recovery...) // it is not promoted

	next.exec(`ALTER SYSTEM SET primary_conninfo = ''`)
	next.exec(`SELECT pg_reload_conf()`)
	next.await("NOT EXISTS (SELECT FROM pg_stat_wal_receiver)")
	old.awaitTransfers(50) // lost, and published
	published.awaitLast(old)
	s.stopConnector()
	old.awaitTransfers(50) // lost, and never published

	s.command(0, "outbox", "fence", "--database", old.url, "--epoch", "2")
	const count = `SELECT count(*)::text FROM transfers`
	fenced := old.texts(count)[0]
	await(t, "refused transfers", func() bool { _, refused := old.counts(); return refused >= 20 })
	stop()
	if now := old.texts(count)[0]; now != fenced {
		t.Errorf("the old primary went from %s to %s transfers behind its fence", fenced, now)
	}
	s.command(2, "outbox", "recover", "--database", old.url, "--broker", s.broker, "--slot", slot, "--since", "1h", "--epoch", "2", "--yes")

	next.exec(`SELECT pg_promote()`)
	s.command(0, recovery...)
	s.serve(next)
	stop = next.load()
	next.awaitTransfers(100)
	s.connect("PUT", "config", next.connector())
	s.restartConnector()
	next.await("EXISTS (SELECT FROM pg_replication_slots WHERE active)")
	next.awaitTransfers(100)
	stop()

	// The consumer has each event of the new primary once, and each account at its last version.
	marks := next.texts(`SELECT account_id || ' 2 ' || entry_seq FROM accounts ORDER BY account_id::text`)
	await(t, "the consumer", func() bool {
		return slices.Equal(marks, consumer.texts(`SELECT aggregate_id || ' ' || writer_epoch || ' ' || aggregate_version FROM inbox_aggregates ORDER BY aggregate_id`))
	})
	kept := next.texts(`SELECT id::text FROM outbox`)
	if missing := without(kept, consumer.texts(`SELECT id FROM applied`)); len(missing) > 0 {
		t.Errorf("the consumer has not applied %v", missing)
	}
	if twice := consumer.texts(`SELECT id FROM applied GROUP BY id HAVING count(*) > 1`); len(twice) > 0 {
		t.Errorf("the consumer has applied %v twice", twice)
	}

	lostKeys := without(old.acknowledged, next.texts(`SELECT reference FROM transfers`))
	lostEvents := old.texts(`SELECT id::text FROM outbox JOIN transfers ON transfer_id = (payload::json #>> '{payload,transfer_id}')::bigint
		WHERE reference IN ('` + strings.Join(lostKeys, "', '") + `')`)
	t.Logf("%d of %d acknowledged transfers are lost, with %d events", len(lostKeys), len(old.acknowledged), len(lostEvents))
	if len(lostKeys) < 90 || len(lostEvents) != 2*len(lostKeys) {
		t.Fatal("the standby was not cut off")
	}
	var report struct {
		Lost struct {
			Events, Undecided []struct {
				ID string `json:"event_id"`
			}
			IdempotencyKeys []struct{ Key string }
		}
	}
	check(t, json.Unmarshal([]byte(s.command(1, "validate", "--fork-of", old.url, next.url, "--format", "json")), &report))
	var events, keys []string
	for _, e := range report.Lost.Events {
		events = append(events, e.ID)
	}
	for _, k := range report.Lost.IdempotencyKeys {
		keys = append(keys, k.Key)
	}
	for what, lists := range map[string][2][]string{"events": {events, lostEvents}, "keys": {keys, lostKeys}} {
		if listed, lost := lists[0], lists[1]; !slices.Equal(slices.Sorted(slices.Values(listed)), slices.Sorted(slices.Values(lost))) {
			t.Errorf("%s that are listed and not lost: %v; lost and not listed: %v", what, without(listed, lost), without(lost, listed))
		}
	}
	if len(report.Lost.Undecided) > 0 {
		t.Errorf("undecided: %v", report.Lost.Undecided)
	}
}

func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(others, s) })
}

// consumer applies the topic with an inbox, in a database that outlasts the failover.
func (s *system) consumer() *site {
	pool, err := pgxpool.New(s.Context(), pgtest.Shared(s.T).Database(s.T)+"&pool_max_conns=8")
	check(s.T, err)
	s.Cleanup(pool.Close)
	at, db, quiet := &site{T: s.T, pool: pool}, pavedroad.FromPGX(pool), slog.New(slog.DiscardHandler)
	check(s.T, pavedroad.Migrate(s.Context(), db, pavedroad.Inbox))
	at.exec(`CREATE TABLE applied (id TEXT)`)
	consumer := inbox.New(db, inbox.Options{Name: "billing", Logger: quiet}, func(ctx context.Context, tx pgx.Tx, e *envelope.Envelope) error {
		_, err := tx.Exec(ctx, `INSERT INTO applied VALUES ($1)`, e.EventID)
		return err
	})
	s.background(consumer.Run)
	s.background(func(ctx context.Context) error {
		return franz.Consume(ctx, franz.ConsumeOptions{Brokers: []string{s.broker}, Group: "billing", Topics: []string{topic}, Logger: quiet}, consumer.Handle)
	})
	return at
}
