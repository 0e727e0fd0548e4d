package franz

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"
)

// ConsumeOptions configure [Consume]. Brokers, Group and Topics are required, unless Client
// sets them.
type ConsumeOptions struct {
	Brokers []string
	Group   string
	Topics  []string
	// Client holds further options, such as TLS and SASL. By default a new group starts at
	// the oldest record, and reads committed records only. Automatic commits are always off.
	Client []kgo.Opt
	// Workers is the number of partitions handled at once. 0 means 4.
	Workers int
	// Logger receives the errors that Consume retries. Nil means slog.Default().
	Logger *slog.Logger
}

const (
	pollRecords   = 500
	commitTimeout = 5 * time.Second
	minRedelivery = 100 * time.Millisecond
	maxRedelivery = 10 * time.Second
)

// Consume joins a consumer group, and passes the value of each record to handle, in the order
// of its partition. It commits an offset only after handle has returned nil. After an error it
// delivers that record again, with back-off and without limit, while other partitions go on.
// A rebalance waits for the calls in progress, so handle should bound its own time.
//
// Consume leaves the group and returns nil when ctx ends. An error means invalid options.
func Consume(ctx context.Context, options ConsumeOptions, handle func(ctx context.Context, value []byte) error) error {
	c := &groupConsumer{handle: handle, workers: cmp.Or(max(options.Workers, 0), 4), log: cmp.Or(options.Logger, slog.Default())}
	opts := []kgo.Opt{
		kgo.SeedBrokers(options.Brokers...), kgo.ConsumerGroup(options.Group), kgo.ConsumeTopics(options.Topics...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxWait(500 * time.Millisecond), // a resumed partition waits for the fetch in progress
	}
	client, err := kgo.NewClient(slices.Concat(opts, options.Client, []kgo.Opt{
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
		kgo.OnPartitionsCallbackBlocked(func(context.Context, *kgo.Client) { c.rebalancing.Store(true) }),
	})...)
	if err != nil {
		return fmt.Errorf("franz: a consumer needs brokers, a group and topics: %w", err)
	}
	defer client.CloseAllowingRebalance()
	if len(client.GetConsumeTopics()) == 0 && client.OptValue(kgo.ConsumeRegex) != true {
		return errors.New("franz: a consumer needs topics")
	}
	c.client, c.delays = client, map[topicPartition]time.Duration{}
	for ctx.Err() == nil {
		c.poll(ctx)
		c.rebalancing.Store(false)
		client.AllowRebalance()
	}
	return nil
}

type topicPartition struct {
	topic     string
	partition int32
}

type groupConsumer struct {
	client      *kgo.Client
	handle      func(context.Context, []byte) error
	workers     int
	log         *slog.Logger
	rebalancing atomic.Bool                      // a rebalance waits for the end of this poll
	delays      map[topicPartition]time.Duration // of the partitions whose last delivery failed
}

// A partitionBatch holds the records of one partition in one poll.
type partitionBatch struct {
	records []*kgo.Record
	handled int
	err     error // of records[handled]
}

// poll handles one batch. No partition is revoked meanwhile, so it may commit and rewind.
func (c *groupConsumer) poll(ctx context.Context) {
	fetches := c.client.PollRecords(ctx, pollRecords)
	if ctx.Err() != nil {
		return
	}
	fetches.EachError(func(topic string, partition int32, err error) {
		c.log.Error("franz: fetch failed", "topic", topic, "partition", partition, "error", err)
	})
	batches := map[topicPartition]*partitionBatch{}
	for r := range fetches.RecordsAll() {
		key := topicPartition{r.Topic, r.Partition}
		if batches[key] == nil {
			batches[key] = new(partitionBatch)
		}
		batches[key].records = append(batches[key].records, r)
	}
	var workers errgroup.Group
	workers.SetLimit(c.workers)
	for _, b := range batches {
		workers.Go(func() error {
			for b.handled < len(b.records) && ctx.Err() == nil && !c.rebalancing.Load() {
				if b.err = c.handle(ctx, b.records[b.handled].Value); b.err != nil {
					break
				}
				b.handled++
			}
			return nil
		})
	}
	_ = workers.Wait() // the batches hold the errors

	var done []*kgo.Record
	for key, b := range batches {
		if b.handled > 0 {
			done = append(done, b.records[b.handled-1])
			delete(c.delays, key)
		}
		if b.handled < len(b.records) && ctx.Err() == nil {
			c.rewind(key, b.records[b.handled], b.err)
		}
	}
	if len(done) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), commitTimeout)
	defer cancel()
	if err := c.client.CommitRecords(ctx, done...); err != nil {
		c.log.Error("franz: offset commit failed; the records may be delivered again", "error", err)
	}
}

// rewind makes r the partition's next record; after a failure, only when a delay has passed.
func (c *groupConsumer) rewind(key topicPartition, r *kgo.Record, failure error) {
	if failure != nil {
		delay := min(max(2*c.delays[key], minRedelivery), maxRedelivery)
		c.delays[key] = delay
		c.log.Error("franz: a record failed and will be delivered again", "topic", r.Topic, "partition", r.Partition, "offset", r.Offset, "error", failure)
		paused := map[string][]int32{r.Topic: {r.Partition}}
		c.client.PauseFetchPartitions(paused)
		time.AfterFunc(delay/2+rand.N(delay/2), func() { c.client.ResumeFetchPartitions(paused) })
	}
	c.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{r.Topic: {r.Partition: {Epoch: r.LeaderEpoch, Offset: r.Offset}}})
}
