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

// orderedOptions make a client collect a whole round in its buffer, behind the round's gate.
func orderedOptions() []kgo.Opt {
	return []kgo.Opt{kgo.ManualFlushing(), kgo.MaxBufferedRecords(math.MaxInt32), kgo.MaxBufferedBytes(0), kgo.RecordPartitioner(gatedPartitioner{})}
}

var errHeldBack = errors.New("an earlier message with the same key has failed")

// An orderedCall is a call of Publish in which a key repeats.
type orderedCall struct {
	client   *kgo.Client
	messages []outbox.Message
	results  []error
	stopped  map[sequence]bool
}

// produceInOrder sends rounds that fit one batch. Of two batches in flight, a broker that has forgotten
// an idle producer may refuse the first and store the second. A round also ends at the first record of
// a topic, which waits for the topic's partitions and may fail without the records behind it.
func produceInOrder(ctx context.Context, client *kgo.Client, messages []outbox.Message, indexes []int, results []error) {
	const batchFraming, recordFraming = 1024, 256 // bytes besides keys, ids and values, at most
	room := int(client.OptValue(kgo.ProducerBatchMaxBytes).(int32)) - batchFraming
	c := orderedCall{client: client, messages: messages, results: results, stopped: map[sequence]bool{}}
	start, used, topics := 0, 0, map[string]bool{}
	for i, m := range messages {
		size := len(m.Key) + len(m.ID) + len(m.Value) + recordFraming
		if used += size; used > room {
			c.round(ctx, indexes[start:i])
			start, used = i, size
		}
		if !topics[m.Topic] {
			c.round(ctx, indexes[start:i+1])
			start, used, topics[m.Topic] = i+1, 0, true
		}
	}
	c.round(ctx, indexes[start:])
}

// round sends messages together, and again in halves those that the gate refuses or whose batch is refused.
func (c orderedCall) round(ctx context.Context, indexes []int) {
	answers := make(chan struct{}, len(indexes))
	g, tickets := &gate{hasBatch: map[batchKey]bool{}}, make([]ticket, len(indexes))
	var sent []int
	for _, i := range indexes {
		if c.stopped[sequenceOf(c.messages[i])] {
			c.results[i] = errHeldBack
			continue
		}
		n := len(sent)
		sent, tickets[n] = append(sent, i), ticket{gate: g, position: n}
		c.client.Produce(tickets[n].attach(ctx), recordOf(c.messages[i]), func(_ *kgo.Record, err error) {
			c.results[i] = err
			answers <- struct{}{}
		})
	}
	c.client.Flush(ctx) // the end of ctx closes the client, which fails each record
	for range sent {
		<-answers
	}
	var suspects []int
	for n, i := range sent {
		if (tickets[n].refused || isOfRecord(c.results[i])) && len(sent) > 1 {
			suspects = append(suspects, i)
		} else if c.results[i] != nil {
			c.results[i] = resultOf(ctx, c.messages[i].Topic, c.results[i])
			c.stopped[sequenceOf(c.messages[i])] = true
		}
	}
	for half := range halves(suspects) {
		c.round(ctx, half)
	}
}
