package outbox

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// onRecord is called in the middle of Publish, for each record that the client takes.
type onRecord func()

func (f onRecord) OnProduceRecordBuffered(*kgo.Record) { f() }

// Two aggregates share a partition that takes batches of 20 kB. The faults are in the middle event of the first.
func TestRelayBusyAggregates(t *testing.T) {
	const versions, middle = 200, 100
	const blocked = versions - middle + 1
	server := pgtest.Shared(t)
	for name, c := range map[string]struct {
		size, middleSize int
		middleTopic      string // a suffix
		clientBatch      int32
		movesLeader      bool
		parked, calls    int // 0 calls means any number
	}{
		"no fault":                    {clientBatch: 20_000, calls: 2},
		"a batch is too large":        {clientBatch: 1e6, size: 500, calls: 2},
		"the broker refuses a record": {clientBatch: 50_000, middleSize: 40_000, parked: blocked, calls: 3},
		"the client refuses a record": {clientBatch: 20_000, middleSize: 40_000, parked: blocked, calls: 3},
		"another topic is refused":    {clientBatch: 20_000, middleTopic: " invalid", parked: blocked},
		"the leader changes":          {clientBatch: 20_000, movesLeader: true},
		"all at once":                 {clientBatch: 100_000, size: 500, middleSize: 40_000, movesLeader: true, parked: blocked},
	} {
		t.Run(name, func(t *testing.T) {
			s, topic, create := newSystem(t, server).withTwoBrokers(), rand.Text(), kmsg.NewPtrCreateTopicsRequest()
			create.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: 1, ReplicationFactor: 1,
				Configs: []kmsg.CreateTopicsRequestTopicConfig{{Name: "max.message.bytes", Value: new("20000")}}}}
			created, err := create.RequestWith(t.Context(), s.client())
			must(t, err)
			must(t, kerr.ErrorForCode(created.Topics[0].ErrorCode))
			s.commit(topic, paid(2, 1, "shows that the topic is ready"))
			stop := s.relay(s.publisher(), outbox.RelayOptions{RetryInterval: 100 * time.Millisecond})
			s.await(drained + " AND " + noDeadLetters)
			stop()

			var events []*envelope.Envelope
			for i := range 2 * versions {
				events = append(events, paid(i/versions, i%versions+1, incompressible(c.size)))
			}
			s.commit(topic, events[:middle-1]...)
			s.commit(topic+c.middleTopic, paid(0, middle, incompressible(c.middleSize)))
			s.commit(topic, events[middle:]...)

			var records int32
			p := &countedPublisher{Publisher: s.publisher(kgo.ProducerBatchMaxBytes(c.clientBatch), kgo.WithHooks(onRecord(func() {
				if records++; c.movesLeader && records%90 == 0 && records < 2*versions {
					if err := s.moveLeader(topic, 1+records/90%2); err != nil {
						t.Error(err)
					}
				}
			})))}
			stop = s.relay(p, outbox.RelayOptions{PublishTimeout: time.Minute, RetryInterval: time.Hour})
			s.await(fmt.Sprintf(`%s AND count(*) = %d FROM outbox_dead_letters`, drained, c.parked))
			if stop(); c.calls > 0 && p.calls != c.calls {
				t.Errorf("%d calls, want %d", p.calls, c.calls)
			}
			stored, next := 1+2*versions-c.parked, &kgo.Record{Topic: topic}
			s.consume(topic, stored)
			if must(t, s.client().ProduceSync(t.Context(), next).FirstErr()); next.Offset != int64(stored) {
				t.Errorf("the topic has %d events, want %d", next.Offset, stored)
			}
		})
	}
}

type onClient func(*kgo.Client)

func (f onClient) OnNewClient(client *kgo.Client) { f(client) }

// Each disturbance comes when the client has the second of four records in its buffer.
func TestPublishWhileARoundFills(t *testing.T) {
	server := pgtest.Shared(t)
	run := func(key string) []outbox.Message { return slices.Repeat([]outbox.Message{{Topic: "one", Key: key}}, 4) }
	var p outbox.Publisher
	for name, c := range map[string]struct {
		disturb              func(*kgo.Client, context.Context) error
		acknowledged, stored int
	}{
		"the buffer fails":         {disturb: (*kgo.Client).AbortBufferedRecords, acknowledged: 1, stored: 1},
		"the buffer is sent early": {disturb: (*kgo.Client).Flush, acknowledged: 4, stored: 4},
		"another call takes the spare client": {acknowledged: 4, stored: 8,
			disturb: func(_ *kgo.Client, ctx context.Context) error { return errors.Join(p.Publish(ctx, run("b"))...) }},
	} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
			defer cancel()
			var client *kgo.Client
			s, records := newSystem(t, server, kfake.SeedTopics(1, "one")), 0
			p = s.publisher(kgo.WithHooks(onClient(func(latest *kgo.Client) { client = latest }), onRecord(func() {
				if records++; records == 3 {
					must(t, c.disturb(client, ctx))
				}
			})))
			for i, err := range p.Publish(ctx, run("a")) {
				if (err == nil) != (i < c.acknowledged) {
					t.Errorf("message %d: got %v", i, err)
				}
			}
			if got := s.cluster.PartitionInfo("one", 0).HighWatermark; got != int64(c.stored) {
				t.Errorf("the topic has %d records, want %d", got, c.stored)
			}
		})
	}
}

// A runRefuser fails each call with several messages.
type runRefuser struct {
	outbox.OrderedPublisher
	refused int
}

func (p *runRefuser) Publish(ctx context.Context, messages []outbox.Message) []error {
	if len(messages) == 1 {
		return p.OrderedPublisher.Publish(ctx, messages)
	}
	p.refused++
	return slices.Repeat([]error{outbox.ErrRejected}, len(messages))
}

func TestRelayKeepsToRoundsAfterAFailedRun(t *testing.T) {
	s := newSystem(t, pgtest.Shared(t))
	p := &runRefuser{OrderedPublisher: s.publisher()}
	stop := s.relay(p, outbox.RelayOptions{PublishTimeout: time.Minute})
	for _, version := range []int{1, 4} {
		s.commit(topic, paid(1, version, ""), paid(1, version+1, ""), paid(1, version+2, ""))
		s.await(drained + " AND " + noDeadLetters)
	}
	if stop(); p.refused != 1 {
		t.Errorf("%d calls with a run, want 1", p.refused)
	}
	s.consume(topic, 6)
}
