package franz

import (
	"context"
	"errors"
	"math"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/pavedroad/outbox"
)

// KeepsOrder implements [outbox.OrderedPublisher]. It is true unless an option has disabled idempotent writes.
func (p *Publisher) KeepsOrder() bool { return p.idempotent }

// A sequence is the messages that Kafka keeps in order.
type sequence struct{ topic, key string }

func sequenceOf(m outbox.Message) sequence { return sequence{m.Topic, m.Key} }

func repeatsKey(messages []outbox.Message) bool {
	seen := make(map[sequence]bool, len(messages))
	for _, m := range messages {
		seen[sequenceOf(m)] = true
	}
	return len(seen) < len(messages)
}

// orderedOptions make a client send nothing until all records of a round are in its buffer. When a
// batch fails, the client fails the buffered records behind it; a record that came later would overtake.
func orderedOptions() []kgo.Opt {
	return []kgo.Opt{kgo.ManualFlushing(), kgo.MaxBufferedRecords(math.MaxInt32), kgo.MaxBufferedBytes(0)}
}

var errHeldBack = errors.New("an earlier message with the same key has failed")

// An orderedCall is a call of Publish in which a key repeats.
type orderedCall struct {
	client   *kgo.Client
	messages []outbox.Message
	results  []error
	stopped  map[sequence]bool
}

// produceInOrder ends a round at each record that the client may fail without those behind it:
// the first of a topic, which waits for the topic's partitions, and one that may exceed a batch.
func produceInOrder(ctx context.Context, client *kgo.Client, messages []outbox.Message, indexes []int, results []error) {
	const framing = 1024 // bytes of a batch besides key and value, at most
	batchBytes := int(client.OptValue(kgo.ProducerBatchMaxBytes).(int32))
	c := orderedCall{client, messages, results, map[sequence]bool{}}
	start, topics := 0, map[string]bool{}
	for i, m := range messages {
		if !topics[m.Topic] || len(m.Key)+len(m.Value)+framing > batchBytes {
			c.round(ctx, indexes[start:i+1])
			start, topics[m.Topic] = i+1, true
		}
	}
	c.round(ctx, indexes[start:])
}

// round sends messages together, and those of a refused batch again in halves.
func (c orderedCall) round(ctx context.Context, indexes []int) {
	answers := make(chan struct{}, len(indexes))
	var sent []int
	for _, i := range indexes {
		if c.stopped[sequenceOf(c.messages[i])] {
			c.results[i] = errHeldBack
			continue
		}
		sent = append(sent, i)
		c.client.Produce(ctx, recordOf(c.messages[i]), func(_ *kgo.Record, err error) {
			c.results[i] = err
			answers <- struct{}{}
		})
	}
	c.client.Flush(ctx) // the end of ctx closes the client, which fails each record
	for range sent {
		<-answers
	}
	var suspects []int
	for _, i := range sent {
		if isOfRecord(c.results[i]) && len(sent) > 1 {
			suspects = append(suspects, i)
		} else if c.results[i] != nil {
			c.results[i] = resultOf(ctx, c.results[i])
			c.stopped[sequenceOf(c.messages[i])] = true
		}
	}
	for half := range halves(suspects) {
		c.round(ctx, half)
	}
}
