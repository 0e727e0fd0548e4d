// Package inbox_test runs the inbox and franz.Consume against PostgreSQL and kfake.
package inbox_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

const topic, partitions = "orders.events", 8

type broker struct {
	*testing.T
	cluster *kfake.Cluster
	client  *kgo.Client
	seeds   []string
	options franz.ConsumeOptions // further ones for consume
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newBroker(t *testing.T) broker {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(partitions, topic))
	must(t, err)
	t.Cleanup(cluster.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
	must(t, err)
	t.Cleanup(client.Close)
	return broker{T: t, cluster: cluster, client: client, seeds: cluster.ListenAddrs()}
}

func (b broker) produce(partition int, value []byte) {
	must(b.T, b.client.ProduceSync(b.Context(), &kgo.Record{Topic: topic, Partition: int32(partition), Value: value}).FirstErr())
}

// consume starts a member of a group, and returns what stops it.
func (b broker) consume(group string, handle func(context.Context, []byte) error) (stop func()) {
	ctx, cancel := context.WithCancel(b.Context())
	done := make(chan error)
	go func() {
		done <- franz.Consume(ctx, franz.ConsumeOptions{Brokers: b.seeds, Group: group, Topics: []string{topic}, Workers: b.options.Workers,
			Client: append([]kgo.Opt{kgo.HeartbeatInterval(100 * time.Millisecond)}, b.options.Client...), Logger: slog.New(slog.DiscardHandler)}, handle)
	}()
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; err != nil {
			b.Error(err)
		}
	})
	b.Cleanup(stop)
	return stop
}

// awaitOffsets waits until a group has committed these offsets.
func (b broker) awaitOffsets(group string, want [partitions]int64) {
	b.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		request := kmsg.NewPtrOffsetFetchRequest()
		request.Group = group
		response, err := request.RequestWith(b.Context(), b.client)
		must(b.T, err)
		var got [partitions]int64
		for _, t := range response.Topics {
			for _, p := range t.Partitions {
				got[p.Partition] = max(p.Offset, 0)
			}
		}
		if got == want {
			return
		}
		if time.Now().After(deadline) {
			b.Fatalf("committed %v, want %v", got, want)
		}
	}
}

func each(offset int64) (offsets [partitions]int64) {
	for p := range offsets {
		offsets[p] = offset
	}
	return offsets
}

func TestFailureHoldsOnePartition(t *testing.T) {
	b := newBroker(t)
	for _, value := range []string{"before", "failing", "after"} {
		b.produce(0, []byte(value))
	}
	var attempts, early atomic.Int32
	var recovered atomic.Bool
	b.consume("g", func(_ context.Context, value []byte) error {
		switch {
		case recovered.Load():
		case string(value) == "failing":
			attempts.Add(1)
			return errors.New("timeout")
		case string(value) == "after":
			early.Add(1)
		}
		return nil
	})
	b.awaitOffsets("g", [partitions]int64{1})
	var others int64
	for others == 0 || attempts.Load() < 3 {
		if others++; others > 2000 {
			t.Fatal("the failed record is not delivered again")
		}
		b.produce(1, []byte("other"))
		b.awaitOffsets("g", [partitions]int64{1, others})
	}
	recovered.Store(true)
	b.awaitOffsets("g", [partitions]int64{3, others})
	if early.Load() > 0 {
		t.Error("a record overtook the one that failed")
	}
}

func TestMissingOptions(t *testing.T) {
	brokers, topics := newBroker(t).seeds, []string{topic}
	for _, o := range []franz.ConsumeOptions{{Group: "g", Topics: topics}, {Brokers: brokers, Topics: topics}, {Brokers: brokers, Group: "g"}} {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		if franz.Consume(ctx, o, nil) == nil {
			t.Errorf("%+v was accepted", o)
		}
		cancel()
	}
}

// Members join and leave and commits are cut, and then a new group reads the whole topic again.
func TestEffectsOnce(t *testing.T) {
	const versions = 15
	server := pgtest.Shared(t)
	proxy := server.Proxy(t, server.Database(t))
	pool, err := pgxpool.New(t.Context(), proxy.URL)
	must(t, err)
	t.Cleanup(pool.Close)
	db := pavedroad.FromPGX(pool)
	must(t, pavedroad.Migrate(t.Context(), db, pavedroad.Inbox))
	_, err = pool.Exec(t.Context(), `CREATE TABLE effects (n SERIAL, aggregate TEXT, version INT)`)
	must(t, err)
	c := inbox.New(db, inbox.Options{Name: "test", Logger: slog.New(slog.DiscardHandler)}, func(ctx context.Context, tx pgx.Tx, e *envelope.Envelope) error {
		if e.AggregateID == "poison" {
			panic("poison")
		}
		_, err := tx.Exec(ctx, `INSERT INTO effects (aggregate, version) VALUES ($1, $2)`, e.AggregateID, e.AggregateVersion)
		return err
	})
	b := newBroker(t)
	event := func(aggregate any, version int) []byte {
		return fmt.Appendf(nil, `{"event_id":%q,"event_type":"order.paid","aggregate_type":"order","aggregate_id":"%v","aggregate_version":%d}`, envelope.NewEventID(), aggregate, version)
	}
	for _, value := range [][]byte{nil, {0, 255}, event("poison", 1), event("poison", 2)} {
		b.produce(0, value)
	}
	for version := 1; version <= versions; version++ {
		for p := range partitions {
			value := event(p, version)
			b.produce(p, value)
			b.produce(p, value) // a relay's retry
		}
	}
	// The first member is slow until the second has a partition, so the rebalance interrupts a batch.
	started, joined := make(chan struct{}), make(chan struct{})
	start, join := sync.OnceFunc(func() { close(started) }), sync.OnceFunc(func() { close(joined) })
	stopFirst := b.consume("g", func(ctx context.Context, value []byte) error {
		start()
		select {
		case <-joined:
		case <-time.After(500 * time.Millisecond):
		}
		return c.Handle(ctx, value)
	})
	<-started
	proxy.DropCommitReply()
	b.consume("g", func(ctx context.Context, value []byte) error {
		join()
		return c.Handle(ctx, value)
	})
	select {
	case <-joined:
	case <-time.After(25 * time.Second):
		t.Fatal("the second member got no record")
	}
	proxy.DropCommit()
	stopFirst()
	end := each(2 * versions)
	end[0] += 4
	b.awaitOffsets("g", end)
	b.consume("reset", c.Handle)
	b.awaitOffsets("reset", end)

	var effects, inOrder int
	must(t, pool.QueryRow(t.Context(), `SELECT count(*), count(*) FILTER (WHERE version = place)
		FROM (SELECT version, row_number() OVER (PARTITION BY aggregate ORDER BY n) AS place FROM effects) e`).Scan(&effects, &inOrder))
	left, err := c.Count(t.Context())
	must(t, err)
	maps.DeleteFunc(left, func(_ inbox.Status, n int) bool { return n == 0 })
	if got := fmt.Sprint(left); effects != partitions*versions || inOrder != effects || got != "map[dead:1 malformed:2 parked:1]" {
		t.Errorf("%d effects, %d of them in order, and the dead letters %s", effects, inOrder, got)
	}
}
