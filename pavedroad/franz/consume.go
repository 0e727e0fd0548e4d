package franz

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
)

// ConsumeOptions configure [Consume] and [ConsumeBatch]. Brokers, Group and Topics are required, unless Client
// sets them.
type ConsumeOptions struct {
	Brokers []string
	Group   string
	Topics  []string
	// Client holds further options, such as TLS and SASL. By default a new group starts at
	// the oldest record, and reads committed records only. Automatic commits are always off.
	Client []kgo.Opt
	// Workers limits the calls of the handler in progress, so as many slow calls hold up all
	// partitions. 0 means 4. A partition has one call at a time. Each call of an inbox holds
	// a connection, so raise Workers and the size of the pool together.
	Workers int
	// Timeout is the deadline of each call's context. 0 means none, so a call that hangs stops its partition.
	Timeout time.Duration
	// Metrics, if set, reports the lag and the age of the running calls.
	Metrics *Metrics
	// Logger receives the errors that Consume retries, what keeps it from reading, and calls that take
	// over 30 s. Nil means slog.Default().
	Logger *slog.Logger
}

// Consume joins a consumer group, and passes the value of each record to handle, in the order
// of its partition. It commits an offset only after handle has returned nil. After an error it
// delivers that record again, with back-off and without limit. A call that fails or is slow
// holds up its own partition only, while a worker is free.
//
// The context of a call ends with ctx, when the partition is lost, or 2 s after a rebalance has
// asked for the partition. The rebalance waits until the call returns. The context has the
// record's header "traceparent" as its remote OpenTelemetry span, and the record's origin for an inbox.
//
// Consume leaves the group and returns nil when ctx has ended and all calls have returned.
// It does the same after an error of handle that matches [inbox.ErrTooOld], and returns that error
// with the record's origin. Any other error means invalid options.
//
// Offsets are committed every 100 ms, at a rebalance and at shutdown. A partition is not fetched while 1
// MiB of its records wait. Every 15 s, Consume warns of each call that has run for 30 s, and asks the
// cluster for its topics and offsets. If that request fails, Consume logs "the consumer cannot read"
// with the cause, and keeps trying. A partition whose fetch is refused is fetched again with back-off
// from 100 ms to 5 s, and each such error of a topic is logged once in 30 s.
func Consume(ctx context.Context, options ConsumeOptions, handle func(ctx context.Context, value []byte) error) error {
	return consume(ctx, options, 1, func(ctx context.Context, records []inbox.Record) (int, error) {
		r := records[0]
		if err := handle(inbox.WithOrigin(traceparent.With(ctx, r.Traceparent), r.Origin), r.Value); err != nil {
			return 0, err
		}
		return 1, nil
	})
}

// ConsumeBatch is [Consume] with a call for the records of one partition that have been fetched, up to
// 1,000. It does not wait for more. handle returns the number of records that it has handled, from the
// first, and an error unless those are all. Their offsets are committed, and the others delivered again.
func ConsumeBatch(ctx context.Context, options ConsumeOptions, handle func(ctx context.Context, records []inbox.Record) (handled int, err error)) error {
	return consume(ctx, options, 1000, handle)
}

func consume(ctx context.Context, options ConsumeOptions, batchSize int, handle func(context.Context, []inbox.Record) (int, error)) error {
	if options.Timeout < 0 {
		return errors.New("franz: ConsumeOptions.Timeout is negative")
	}
	ctx, halt := context.WithCancelCause(ctx)
	defer halt(nil)
	m := &member{handle: handle, batchSize: batchSize, timeout: options.Timeout, halt: halt,
		workers: newWorkers(options.Workers), log: cmp.Or(options.Logger, slog.Default()), partitions: map[topicPartition]*partition{}}
	client, err := newGroupClient(options, m)
	if err != nil {
		return fmt.Errorf("franz: a consumer needs brokers, a group and topics: %w", err)
	}
	defer client.CloseAllowingRebalance()
	if len(client.GetConsumeTopics()) == 0 && client.OptValue(kgo.ConsumeRegex) != true {
		return errors.New("franz: a consumer needs topics")
	}
	if options.Metrics != nil {
		options.Metrics.consumers.Store(m, client)
		defer options.Metrics.consumers.Delete(m)
	}
	m.run(ctx, client)
	if cause := context.Cause(ctx); errors.Is(cause, inbox.ErrTooOld) {
		return cause
	}
	return nil
}

type callback = func(context.Context, *kgo.Client, map[string][]int32)

func newGroupClient(options ConsumeOptions, m *member) (*kgo.Client, error) {
	onRevoked, onLost, err := callbacksOf(options)
	if err != nil {
		return nil, err
	}
	return kgo.NewClient(slices.Concat([]kgo.Opt{
		kgo.SeedBrokers(options.Brokers...), kgo.ConsumerGroup(options.Group), kgo.ConsumeTopics(options.Topics...),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.FetchMaxWait(500 * time.Millisecond), // a resumed partition waits for the fetch in progress
	}, options.Client, []kgo.Opt{
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.WithHooks(&m.connects),
		kgo.OnPartitionsRevoked(func(ctx context.Context, client *kgo.Client, revoked map[string][]int32) {
			m.revoke(client, m.among(revoked))
			onRevoked(ctx, client, revoked)
		}),
		kgo.OnPartitionsLost(func(ctx context.Context, client *kgo.Client, lost map[string][]int32) {
			m.lose(m.among(lost))
			onLost(ctx, client, lost)
		}),
	})...)
}

// callbacksOf returns the caller's callbacks, which those of Consume replace. Only a client can
// read an option; this one has no topics, and so never connects.
func callbacksOf(options ConsumeOptions) (onRevoked, onLost callback, err error) {
	ignore := func(context.Context, *kgo.Client, map[string][]int32) {}
	opts := []kgo.Opt{kgo.ConsumerGroup(options.Group), kgo.DisableClientMetrics(), kgo.OnPartitionsRevoked(ignore), kgo.OnPartitionsLost(ignore)}
	for _, o := range options.Client {
		if _, ok := o.(kgo.GroupOpt); ok {
			opts = append(opts, o)
		}
	}
	client, err := kgo.NewClient(opts...)
	if err != nil {
		return nil, nil, err
	}
	defer client.Close()
	return client.OptValue(kgo.OnPartitionsRevoked).(callback), client.OptValue(kgo.OnPartitionsLost).(callback), nil
}
