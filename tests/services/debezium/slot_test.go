//go:build debezium

package debezium_test

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var noRepublish = flag.Bool("no-republish", false, "only create the lost slot again, so that TestLostSlot must fail")

func TestLostSlot(t *testing.T) {
	s := newSystem(t)
	db := s.primary
	db.openAccounts()
	stop, published := db.load(), s.follow()
	db.awaitTransfers(100)
	published.awaitLast(db)
	status := []string{"outbox", "status", "--database", db.url}
	recovery := []string{"outbox", "recover", "--database", db.url, "--broker", s.broker, "--slot", slot, "--since", "1h", "--yes"}
	s.command(0, status...)
	s.command(3, recovery...) // the slot is active

	s.stopConnector()
	db.awaitTransfers(100)
	db.exec(`SELECT pg_drop_replication_slot('` + slot + `')`)
	db.awaitTransfers(100)
	s.command(1, status...)
	if *noRepublish {
		db.exec(`SELECT pg_create_logical_replication_slot('` + slot + `', 'pgoutput')`)
	} else {
		s.command(0, recovery...)
	}
	db.awaitTransfers(100)
	s.restartConnector()
	db.await("EXISTS (SELECT FROM pg_replication_slots WHERE active) AND (SELECT max(created_at) FROM cdc_heartbeat) > now() - interval '11 s'")
	db.awaitTransfers(100)
	stop()

	published.awaitLast(db)
	events := db.texts(`SELECT id::text FROM outbox`)
	lost := slices.DeleteFunc(slices.Clone(events), published.has)
	acknowledged, refused := db.counts()
	t.Logf("%d transfers, %d events, %d repeats", acknowledged, len(events), published.repeated())
	if len(lost) > 0 || refused > 0 || len(events) != 2*acknowledged || published.repeated() == 0 {
		t.Errorf("%d events are lost, and %d transfers failed", len(lost), refused)
	}
	s.command(0, "validate", "--fail-on", "warning", "kafka://"+s.broker+"/"+topic)
	s.command(0, status...)
}

// A follower reads the topic, and fails the test if two copies of an event differ.
type follower struct {
	mu      sync.Mutex
	first   map[string]string // by event id
	repeats int
}

func (s *system) follow() *follower {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.broker), kgo.ConsumeTopics(topic), kgo.MetadataMinAge(time.Second))
	check(s.T, err)
	f := &follower{first: map[string]string{}}
	s.background(func(ctx context.Context) error {
		defer client.Close()
		for ctx.Err() == nil {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
				f.mu.Lock()
				defer f.mu.Unlock()
				id, text := string(r.Headers[0].Value), fmt.Sprintf("%d %s %s %s", r.Partition, r.Key, r.Headers, r.Value)
				if first, known := f.first[id]; !known {
					f.first[id] = text
				} else if f.repeats++; first != text {
					s.Errorf("two copies differ:\n%s\n%s", first, text)
				}
			})
		}
		return nil
	})
	return f
}

func (s *system) background(run func(context.Context) error) {
	var running sync.WaitGroup
	s.Cleanup(running.Wait)
	running.Go(func() {
		if err := run(s.Context()); err != nil {
			s.Error(err)
		}
	})
}

func (f *follower) has(id string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.first[id] != ""
}

func (f *follower) repeated() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.repeats
}

// awaitLast waits for the present last event of each account.
func (f *follower) awaitLast(db *site) {
	last := db.texts(`SELECT DISTINCT ON (aggregateid) id::text FROM outbox ORDER BY aggregateid, seq DESC`)
	await(db.T, "the last events", func() bool { return len(slices.DeleteFunc(slices.Clone(last), f.has)) == 0 })
}
