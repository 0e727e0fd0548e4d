package outbox

import (
	"context"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	wsql "github.com/ThreeDotsLabs/watermill-sql/v4/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/components/forwarder"
	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// durable returns a system whose commits reach the disk.
func durable(b *testing.B) system { return newSystem(b, &pgtest.New(b, "fsync=on").Cluster) }

func (s system) exec(statement string, args ...any) {
	_, err := s.pool.Exec(s.Context(), statement, args...)
	must(s, err)
}

func (s system) sample() []byte {
	event, err := s.validator.Marshal(paid(1, 1, "a short note"))
	must(s, err)
	return event
}

// A counter is a publisher that closes done after a number of acknowledgements.
type counter struct {
	outbox.OrderedPublisher
	left atomic.Int64
	done chan struct{}
}

func (s system) counter(events int) *counter {
	c := &counter{OrderedPublisher: s.publisher(), done: make(chan struct{})}
	must(s, c.OrderedPublisher.Publish(s.Context(), []outbox.Message{{Topic: topic}})[0]) // connects
	c.left.Store(int64(events))
	return c
}

func (c *counter) Publish(ctx context.Context, messages []outbox.Message) []error {
	results := c.OrderedPublisher.Publish(ctx, messages)
	for _, err := range results {
		if err == nil && c.left.Add(-1) == 0 {
			close(c.done)
		}
	}
	return results
}

// drain returns the seconds that a relay takes to publish and delete a backlog.
func (s system) drain(events, aggregates int, pinSnapshot bool) float64 {
	s.exec(`TRUNCATE outbox`)
	s.exec(`INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload)
		SELECT gen_random_uuid(), $1, 'order', n % $3, n / $3 + 1, 'order.paid', $4 FROM generate_series(0, $2 - 1) n`,
		topic, events, aggregates, string(s.sample()))
	if pinSnapshot {
		tx, err := s.pool.BeginTx(s.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
		must(s, err)
		defer tx.Rollback(s.Context())
		_, err = tx.Exec(s.Context(), `SELECT 1`)
		must(s, err)
	}
	c, start := s.counter(events), time.Now()
	stop := s.relay(c, outbox.RelayOptions{})
	<-c.done
	stop()
	return time.Since(start).Seconds()
}

// kafka lets watermill publish with the relay's publisher, so both sides have the same client and acknowledgements.
type kafka struct{ outbox.Publisher }

func (kafka) Close() error { return nil }

func (k kafka) Publish(topic string, messages ...*message.Message) error {
	for _, m := range messages { // the forwarder passes one
		one := []outbox.Message{{Topic: topic, Key: m.Metadata.Get("key"), ID: m.UUID, Value: m.Payload}}
		if err := k.Publisher.Publish(m.Context(), one)[0]; err != nil {
			return err
		}
	}
	return nil
}

// forward returns the seconds that watermill's forwarder takes to publish a backlog. It gets the relay's batch
// size and a short poll interval. It only advances an offset, and deletes nothing.
func (s system) forward(events, aggregates int, table string) float64 {
	db, log, schema := wsql.BeginnerFromPgx(s.pool), watermill.NopLogger{}, wsql.DefaultPostgreSQLSchema{SubscribeBatchSize: 1000}
	subscriber, err := wsql.NewSubscriber(db, wsql.SubscriberConfig{
		SchemaAdapter: schema, OffsetsAdapter: wsql.DefaultPostgreSQLOffsetsAdapter{}, PollInterval: 10 * time.Millisecond}, log)
	must(s, err)
	must(s, subscriber.SubscribeInitialize(table))
	writer, err := wsql.NewPublisher(db, wsql.PublisherConfig{SchemaAdapter: schema}, log)
	must(s, err)
	messages, event := make([]*message.Message, events), s.sample()
	for i := range messages {
		messages[i] = message.NewMessage(watermill.NewUUID(), event)
		messages[i].Metadata.Set("key", strconv.Itoa(i%aggregates))
	}
	for chunk := range slices.Chunk(messages, 1000) {
		must(s, forwarder.NewPublisher(writer, forwarder.PublisherConfig{ForwarderTopic: table}).Publish(topic, chunk...))
	}
	c := s.counter(events)
	f, err := forwarder.NewForwarder(subscriber, kafka{c}, log, forwarder.Config{ForwarderTopic: table})
	must(s, err)
	start := time.Now()
	defer s.start(f.Run)()
	<-c.done
	return time.Since(start).Seconds()
}

func median(values []float64) float64 { return slices.Sorted(slices.Values(values))[len(values)/2] }

func BenchmarkDrainAgainstWatermill(b *testing.B) {
	const events = 5000
	s, tables := durable(b), 0
	for _, aggregates := range []int{1000, 1} {
		b.Run("aggregates="+strconv.Itoa(aggregates), func(b *testing.B) {
			s.TB = b
			var ratios, rates []float64
			for b.Loop() {
				tables++
				ours := s.drain(events, aggregates, false)
				ratios, rates = append(ratios, s.forward(events, aggregates, "t"+strconv.Itoa(tables))/ours), append(rates, events/ours)
			}
			b.ReportMetric(median(ratios), "x-watermill")
			b.ReportMetric(median(rates), "events/s")
			b.ReportMetric(0, "ns/op") // of both together
		})
	}
}

// An old snapshot keeps all deleted rows in the table and its indexes.
func BenchmarkTenfoldBacklog(b *testing.B) {
	s := durable(b)
	for _, pinned := range []bool{false, true} {
		b.Run("old-snapshot="+strconv.FormatBool(pinned), func(b *testing.B) {
			s.TB = b
			var ratios []float64
			for b.Loop() {
				small := s.drain(15_000, 1000, pinned)
				ratios = append(ratios, s.drain(150_000, 1000, pinned)/small)
			}
			b.ReportMetric(median(ratios), "x-time")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// The time runs from the call of Commit to the consumer's poll, at 100 events a second.
func BenchmarkCommitToConsumer(b *testing.B) {
	s := durable(b)
	s.relay(s.publisher(), outbox.RelayOptions{})
	consumer, version := s.client(kgo.ConsumeTopics(topic)), 0
	once := func() float64 {
		version++
		tx, err := s.pool.Begin(b.Context())
		must(b, err)
		must(b, s.box.Insert(b.Context(), tx, topic, paid(version%100, version, "")))
		start := time.Now()
		must(b, tx.Commit(b.Context()))
		for consumer.PollFetches(b.Context()).NumRecords() == 0 {
		}
		return time.Since(start).Seconds() * 1000
	}
	once() // connects
	var latencies []float64
	for tick := time.Tick(10 * time.Millisecond); b.Loop(); {
		for range 200 {
			<-tick
			latencies = append(latencies, once())
		}
	}
	slices.Sort(latencies)
	b.ReportMetric(median(latencies), "ms-p50")
	b.ReportMetric(latencies[len(latencies)*99/100], "ms-p99")
	b.ReportMetric(0, "ns/op")
}

// The commit rate of 32 writers with Insert, against the rate if each transaction also notifies.
func BenchmarkNotify(b *testing.B) {
	s := durable(b)
	var orders atomic.Int64
	write := func(statement string) float64 {
		start := time.Now()
		var writers errgroup.Group
		for range 32 {
			writers.Go(func() (err error) {
				for i := 0; i < 50 && err == nil; i++ {
					err = pgx.BeginFunc(b.Context(), s.pool, func(tx pgx.Tx) error {
						if _, err := tx.Exec(b.Context(), statement); err != nil {
							return err
						}
						return s.box.Insert(b.Context(), tx, topic, paid(int(orders.Add(1)), 1, ""))
					})
				}
				return err
			})
		}
		must(b, writers.Wait())
		return time.Since(start).Seconds()
	}
	write(`SELECT 1`) // connects
	var ratios []float64
	for b.Loop() {
		ratios = append(ratios, write(`NOTIFY pavedroad_outbox`)/write(`SELECT 1`))
	}
	b.ReportMetric(median(ratios), "x-always-notify")
	b.ReportMetric(0, "ns/op")
}
