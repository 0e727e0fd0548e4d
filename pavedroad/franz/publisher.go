// Package franz connects the outbox and the inbox to Kafka, with franz-go. It is the only
// package of the library that imports a Kafka client.
package franz

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/pavedroad/internal/traceparent"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// A Publisher is an [outbox.Publisher] for Kafka. A record has the aggregate id as its key
// and the event id in the header "id", as with Debezium's outbox router. The header
// "traceparent" repeats the event's, if it has one.
type Publisher struct {
	options []kgo.Opt
	// Each holds its producer while that is idle. The spare lets a relay publish its outbox
	// while a retry hangs, and connects only then.
	main, spare chan *producer
}

// A producer serves one call at a time, so that a record can be sent alone.
type producer struct {
	client *kgo.Client // nil before its first use and after a failure
	closed bool
}

// NewPublisher returns a publisher with clients of its own, which connect when they are
// first used. Pass at least kgo.SeedBrokers. Whatever the options say, the publisher waits
// for all in-sync replicas and partitions by key as the Java client does.
func NewPublisher(options ...kgo.Opt) (*Publisher, error) {
	options = slices.Concat(
		// A missing or sick topic must be reported well within the relay's timeout. The relay does the retries.
		[]kgo.Opt{kgo.MetadataMinAge(100 * time.Millisecond), kgo.UnknownTopicRetries(1), kgo.RecordRetries(2), kgo.DisableClientMetrics()},
		options,
		[]kgo.Opt{kgo.RequiredAcks(kgo.AllISRAcks()), kgo.RecordPartitioner(kgo.StickyKeyPartitioner(nil))})
	client, err := kgo.NewClient(options...)
	if err != nil {
		return nil, fmt.Errorf("franz: %w", err)
	}
	p := &Publisher{options: options, main: make(chan *producer, 1), spare: make(chan *producer, 1)}
	p.main <- &producer{client: client}
	p.spare <- &producer{}
	return p, nil
}

// Close waits for the running calls of Publish, and closes the clients.
func (p *Publisher) Close() {
	for _, place := range []chan *producer{p.main, p.spare} {
		if idle := <-place; idle.client != nil {
			idle.client.Close()
		}
		place <- &producer{closed: true}
	}
}

// Publish implements [outbox.Publisher]. A result wraps [outbox.ErrRejected] if the record
// is too large or invalid, or if its topic is missing or forbidden.
func (p *Publisher) Publish(ctx context.Context, messages []outbox.Message) []error {
	var idle *producer
	place := p.main
	select {
	case idle = <-p.main:
	default:
		select {
		case idle = <-p.main:
		case idle = <-p.spare:
			place = p.spare
		case <-ctx.Done():
			return slices.Repeat([]error{ctx.Err()}, len(messages))
		}
	}
	defer func() { place <- idle }()
	return idle.publish(ctx, p.options, messages)
}

func (p *producer) publish(ctx context.Context, options []kgo.Opt, messages []outbox.Message) []error {
	if p.closed {
		return slices.Repeat([]error{kgo.ErrClientClosed}, len(messages))
	}
	if p.client == nil {
		client, err := kgo.NewClient(options...)
		if err != nil {
			return slices.Repeat([]error{err}, len(messages))
		}
		p.client = client
	}

	// Only closing an idempotent producer ends its wait for a record in flight without
	// corrupting its sequence numbers.
	client, closed := p.client, make(chan struct{})
	stop := context.AfterFunc(ctx, func() { client.Close(); close(closed) })
	results, all := make([]error, len(messages)), make([]int, len(messages))
	for i := range all {
		all[i] = i
	}
	produce(ctx, client, messages, all, results)
	if !stop() {
		<-closed
		p.client = nil
	} else if slices.ContainsFunc(results, func(err error) bool { return err != nil && !errors.Is(err, outbox.ErrRejected) }) {
		client.Close() // some failures are permanent for a client, such as a topic that was created again
		p.client = nil
	}
	return results
}

// produce sends the messages with some indexes, and sets their results. Kafka fails a whole batch
// for one record, so the records of failed batches are sent again in halves, down to single ones.
func produce(ctx context.Context, client *kgo.Client, messages []outbox.Message, indexes []int, results []error) {
	records, indexOf := make([]*kgo.Record, len(indexes)), make(map[*kgo.Record]int, len(indexes))
	for n, i := range indexes {
		records[n] = recordOf(messages[i])
		indexOf[records[n]] = i
	}
	var suspects []int
	for _, result := range client.ProduceSync(ctx, records...) {
		i, err := indexOf[result.Record], result.Err
		switch ofRecord := isAny(err, kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.InvalidRecord); {
		case ofRecord && len(indexes) > 1:
			suspects = append(suspects, i)
		case ofRecord || isAny(err, kerr.UnknownTopicOrPartition, kerr.InvalidTopicException, kerr.TopicAuthorizationFailed):
			err = fmt.Errorf("%w: %w", outbox.ErrRejected, err)
		case err != nil && ctx.Err() != nil:
			err = fmt.Errorf("no acknowledgement from Kafka: %w", ctx.Err())
		}
		results[i] = err
	}
	for half := range slices.Chunk(suspects, max(1, (len(suspects)+1)/2)) {
		produce(ctx, client, messages, half, results)
	}
}

func recordOf(m outbox.Message) *kgo.Record {
	headers := []kgo.RecordHeader{{Key: "id", Value: []byte(m.ID)}}
	if parent := traceparent.OfEvent(m.Value); parent != "" {
		headers = append(headers, kgo.RecordHeader{Key: traceparent.Name, Value: []byte(parent)})
	}
	return &kgo.Record{Topic: m.Topic, Key: []byte(m.Key), Value: m.Value, Headers: headers}
}

func isAny(err error, targets ...error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
