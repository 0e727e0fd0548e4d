// Package outbox tests and measures the relay between PostgreSQL and kfake.
package outbox

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"log/slog"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

const topic = "orders.events"

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// A system is a database with an outbox, and a broker.
type system struct {
	testing.TB
	pool      *pgxpool.Pool
	cluster   *kfake.Cluster
	brokers   []string
	validator *envelope.Validator
	box       *outbox.Outbox[pgx.Tx]
}

func newSystem(t testing.TB, server *pgtest.Cluster, options ...kfake.Opt) system {
	pool, err := pgxpool.New(t.Context(), server.Database(t)+"&pool_max_conns=40")
	must(t, err)
	t.Cleanup(pool.Close)
	must(t, pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Outbox))
	cluster, err := kfake.NewCluster(append(options, kfake.NumBrokers(1), kfake.SeedTopics(4, topic))...)
	must(t, err)
	t.Cleanup(cluster.Close)
	source, err := envelope.FromFS(fstest.MapFS{"events/order.paid/1.json": {Data: []byte(`{"type":"object","properties":{"note":{"type":"string"}}}`)}})
	must(t, err)
	validator, err := envelope.NewValidator(t.Context(), source, envelope.Options{})
	must(t, err)
	return system{TB: t, pool: pool, cluster: cluster, brokers: cluster.ListenAddrs(), validator: validator, box: outbox.New(pavedroad.FromPGX(pool), validator)}
}

func paid(order, version int, note string) *envelope.Envelope {
	return &envelope.Envelope{EventType: "order.paid", SchemaVersion: 1, AggregateType: "order", AggregateID: strconv.Itoa(order),
		AggregateVersion: int64(version), Producer: "orders", CorrelationID: "r", Payload: json.RawMessage(`{"note":"` + note + `"}`)}
}

func incompressible(n int) (text string) {
	for len(text) < n {
		text += rand.Text()
	}
	return text
}

func (s system) commit(topic string, events ...*envelope.Envelope) {
	must(s, pgx.BeginFunc(s.Context(), s.pool, func(tx pgx.Tx) (err error) {
		for _, e := range events {
			err = errors.Join(err, s.box.Insert(s.Context(), tx, topic, e))
		}
		return err
	}))
}

func (s system) seeds() kgo.Opt { return kgo.SeedBrokers(s.brokers...) }

func (s system) client(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, s.seeds())...)
	must(s, err)
	s.Cleanup(client.Close)
	return client
}

func (s system) publisher(options ...kgo.Opt) *franz.Publisher {
	p, err := franz.NewPublisher(append(options, s.seeds())...)
	must(s, err)
	s.Cleanup(p.Close)
	return p
}

// start runs a loop until the test ends or stop is called.
func (s system) start(run func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(s.Context())
	var running sync.WaitGroup
	running.Go(func() {
		if err := run(ctx); err != nil {
			s.Error(err)
		}
	})
	stop = func() { cancel(); running.Wait() }
	s.Cleanup(stop)
	return stop
}

func (s system) relay(p outbox.Publisher, options outbox.RelayOptions) (stop func()) {
	options.Logger = slog.New(slog.DiscardHandler)
	return s.start(outbox.NewRelay(pavedroad.FromPGX(s.pool), p, options).Run)
}

// await waits until an SQL condition holds.
func (s system) await(condition string) {
	s.Helper()
	for deadline := time.Now().Add(30 * time.Second); time.Now().Before(deadline); time.Sleep(10 * time.Millisecond) {
		var holds bool
		if must(s, s.pool.QueryRow(s.Context(), "SELECT "+condition).Scan(&holds)); holds {
			return
		}
	}
	s.Fatal("timed out waiting for " + condition)
}

// consume reads distinct events, and checks their validity, key, header and order.
func (s system) consume(topic string, want int) {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), 30*time.Second)
	defer cancel()
	client, latest := s.client(kgo.ConsumeTopics(topic), kgo.FetchMaxWait(100*time.Millisecond)), map[string]int64{}
	for got := 0; got < want; {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			s.Fatalf("after %d of %d events: %v", got, want, err)
		}
		for r := range fetches.RecordsAll() {
			var e envelope.Envelope
			must(s, errors.Join(s.validator.Validate(r.Value), json.Unmarshal(r.Value, &e)))
			if string(r.Key) != e.AggregateID || len(r.Headers) != 1 || r.Headers[0].Key != "id" || string(r.Headers[0].Value) != e.EventID {
				s.Fatalf("key %q and headers %q of %s", r.Key, r.Headers, r.Value)
			}
			if next := latest[e.AggregateID] + 1; e.AggregateVersion > next {
				s.Fatalf("order %s: version %d arrived before version %d", e.AggregateID, e.AggregateVersion, next)
			} else if e.AggregateVersion == next {
				latest[e.AggregateID], got = next, got+1
			}
		}
	}
}

const (
	drained       = `NOT EXISTS (SELECT FROM outbox)`
	noDeadLetters = `NOT EXISTS (SELECT FROM outbox_dead_letters)`
)

func TestRelay(t *testing.T) {
	server := pgtest.Shared(t)

	// Order 0 fails its whole batch, order 1 is too large for the client, and the others are too large only together.
	t.Run("only the oversized record of a batch is rejected", func(t *testing.T) {
		s := newSystem(t, server, kfake.BrokerConfigs(map[string]string{"message.max.bytes": "2000"}))
		var events []*envelope.Envelope
		for version := 1; version <= 3; version++ {
			for order := range 20 {
				note := incompressible(400)
				if version == 2 && order < 2 {
					note = []string{incompressible(5000), strings.Repeat("x", 200_000)}[order]
				}
				events = append(events, paid(order, version, note))
			}
		}
		s.commit(topic, events...)
		s.relay(s.publisher(kgo.ProducerBatchMaxBytes(100_000)), outbox.RelayOptions{})
		s.await(drained)
		s.await(`string_agg(concat(aggregateid, 'v', aggregate_version, substring(reason from 'MESSAGE_TOO_LARGE')), ' ' ORDER BY seq)
			IS NOT DISTINCT FROM '0v2MESSAGE_TOO_LARGE 1v2MESSAGE_TOO_LARGE 0v3 1v3' FROM outbox_dead_letters`)
		s.consume(topic, 56)
	})

	t.Run("a missing topic holds up its aggregates until it is created", func(t *testing.T) {
		s := newSystem(t, server)
		s.commit("missing", paid(1, 1, ""), paid(1, 2, ""))
		s.commit(topic, paid(2, 1, ""), paid(2, 2, ""))
		s.relay(s.publisher(), outbox.RelayOptions{RetryInterval: 100 * time.Millisecond})
		s.consume(topic, 2)
		s.await(`count(*) = 2 FROM outbox_dead_letters`)
		create := kmsg.NewPtrCreateTopicsRequest()
		create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: "missing", NumPartitions: 1, ReplicationFactor: 1}}
		_, err := create.RequestWith(t.Context(), s.client())
		must(t, err)
		s.consume("missing", 2)
		s.await(noDeadLetters)
	})

	t.Run("a broker that does not answer rejects nothing", func(t *testing.T) {
		s := newSystem(t, server)
		var silent atomic.Bool
		unanswered := make(chan struct{}, 100)
		s.cluster.ControlKey(kmsg.Produce.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			s.cluster.KeepControl()
			if !silent.Load() {
				return nil, nil, false
			}
			unanswered <- struct{}{}
			return nil, nil, true
		})
		s.relay(s.publisher(), outbox.RelayOptions{PublishTimeout: 500 * time.Millisecond, RetryInterval: time.Hour})
		s.commit(topic, paid(1, 1, ""))
		s.await(drained)
		silent.Store(true)
		for version := 2; version <= 3; version++ {
			s.commit(topic, paid(1, version, ""))
			select {
			case <-unanswered:
			case <-time.After(30 * time.Second):
				t.Fatal("the relay did not try again")
			}
		}
		silent.Store(false)
		s.consume(topic, 3)
		s.await(drained + " AND " + noDeadLetters)
	})

	t.Run("a topic that does not answer holds up no other", func(t *testing.T) {
		s := newSystem(t, server, kfake.SeedTopics(1, "audit"))
		var repaired atomic.Bool
		audit := s.cluster.TopicInfo("audit").TopicID
		s.cluster.ControlKey(kmsg.Produce.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
			s.cluster.KeepControl()
			sick := func(t kmsg.ProduceRequestTopic) bool { return t.Topic == "audit" || t.TopicID == audit }
			return nil, nil, !repaired.Load() && slices.ContainsFunc(request.(*kmsg.ProduceRequest).Topics, sick)
		})
		const timeout = 2 * time.Second
		s.relay(s.publisher(), outbox.RelayOptions{PublishTimeout: timeout})
		s.commit("audit", paid(1, 1, ""), paid(1, 2, ""))
		s.commit(topic, paid(2, 1, ""))
		s.await(drained) // from now on, a retry hangs most of the time
		start := time.Now()
		for version := 2; version <= 6; version++ {
			time.Sleep(timeout / 10)
			s.commit(topic, paid(2, version, ""))
			s.await(drained)
		}
		if took := time.Since(start); took > 2*timeout {
			t.Errorf("five healthy events took %v", took)
		}
		repaired.Store(true)
		s.consume("audit", 2)
		s.consume(topic, 6)
	})

	t.Run("a broker that is down rejects nothing", func(t *testing.T) {
		s := newSystem(t, server, kfake.ListenFn(func(_, _ string) (net.Listener, error) { return loopback.Listen(t), nil }))
		p, messages := s.publisher(), []outbox.Message{{Topic: topic, Key: "1"}}
		must(t, p.Publish(t.Context(), messages)[0])
		s.cluster.Close()
		for _, client := range []string{"connected", "new"} {
			ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
			if err := p.Publish(ctx, messages)[0]; err == nil || errors.Is(err, outbox.ErrRejected) {
				t.Errorf("%s client: got %v", client, err)
			}
			cancel()
		}
	})
}
