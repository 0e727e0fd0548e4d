// Package franz connects the outbox and the inbox to Kafka, with franz-go. It is the only
// package of the library that imports a Kafka client.
package franz

import (
	"context"
	"errors"
	"fmt"
	"iter"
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
	idempotent bool
	// Each holds its producer while that is idle. The spare lets a relay publish its outbox
	// while a retry hangs, and connects only then.
	main, spare           chan *producer
	ordered, orderedSpare chan *producer // for calls in which a key repeats
}

// A producer serves one call at a time, so that a record can be sent alone.
type producer struct {
	client  *kgo.Client // nil before its first use and after a failure
	closed  bool
	options []kgo.Opt
	produce func(ctx context.Context, client *kgo.Client, messages []outbox.Message, indexes []int, results []error)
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
	p := &Publisher{main: make(chan *producer, 1), spare: make(chan *producer, 1), ordered: make(chan *producer, 1), orderedSpare: make(chan *producer, 1)}
	p.idempotent = client.OptValue(kgo.DisableIdempotentWrite) == false
	p.main <- &producer{client: client, options: options, produce: produce}
	p.spare <- &producer{options: options, produce: produce}
	p.ordered <- &producer{options: slices.Concat(options, orderedOptions()), produce: produceInOrder}
	p.orderedSpare <- &producer{options: slices.Concat(options, orderedOptions()), produce: produceInOrder}
	return p, nil
}

// Close waits for the running calls of Publish, and closes the clients.
func (p *Publisher) Close() {
	for _, place := range []chan *producer{p.main, p.spare, p.ordered, p.orderedSpare} {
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
	place, spare := p.main, p.spare
	if repeatsKey(messages) {
		place, spare = p.ordered, p.orderedSpare
	}
	select {
	case idle = <-place:
	default:
		select {
		case idle = <-place:
		case idle = <-spare:
			place = spare
		case <-ctx.Done():
			return slices.Repeat([]error{ctx.Err()}, len(messages))
		}
	}
	defer func() { place <- idle }()
	return idle.publish(ctx, messages)
}

func (p *producer) publish(ctx context.Context, messages []outbox.Message) []error {
	if p.closed {
		return slices.Repeat([]error{kgo.ErrClientClosed}, len(messages))
	}
	if p.client == nil {
		client, err := kgo.NewClient(p.options...)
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
	p.produce(ctx, client, messages, all, results)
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
		i := indexOf[result.Record]
		if isOfRecord(result.Err) && len(indexes) > 1 {
			suspects = append(suspects, i)
		} else {
			results[i] = resultOf(ctx, messages[i].Topic, result.Err)
		}
	}
	for half := range halves(suspects) {
		produce(ctx, client, messages, half, results)
	}
}

func halves(indexes []int) iter.Seq[[]int] { return slices.Chunk(indexes, max(1, (len(indexes)+1)/2)) }

// isOfRecord reports whether one record of a batch may have caused an error.
func isOfRecord(err error) bool {
	return isAny(err, kerr.MessageTooLarge, kerr.RecordListTooLarge, kerr.InvalidRecord)
}

// maxTopic is the length of the longest topic name. The client refuses a longer name without an error code.
const maxTopic = 249

func resultOf(ctx context.Context, topic string, err error) error {
	switch {
	case err == nil:
		return nil
	case isOfRecord(err) || len(topic) > maxTopic || isAny(err, kerr.UnknownTopicOrPartition, kerr.InvalidTopicException, kerr.TopicAuthorizationFailed):
		return fmt.Errorf("%w: %w", outbox.ErrRejected, err)
	case ctx.Err() != nil:
		return fmt.Errorf("no acknowledgement from Kafka: %w", ctx.Err())
	}
	return err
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
