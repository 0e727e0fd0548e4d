// Package franz prevents a franz-go client from producing invalid events.
//
// Call [NewClient] instead of kgo.NewClient. The client has all methods of a
// *kgo.Client, and fails an invalid record with an *envelope.InvalidError before the
// record is buffered. If other code creates the client, such as
// kgo.NewGroupTransactSession, pass a [Hook] to kgo.WithHooks. Invalid records then
// fail with one of kgo's errors, and [Refusal] returns the cause.
//
// A kgo hook cannot return an error, so the Hook clears the topic of an invalid
// record, which makes kgo fail it immediately. This covers every way to produce, keeps
// the record out of all batches, and keeps kgo's guarantee that promises are called
// one at a time. A wrapper around the client would do none of this.
//
// A record is read as by [envelope.Validator.ValidateKafkaRecord], so envelope.Options.Topics
// decides about plain records and tombstones, and an event's key is compared with its
// aggregate id. A consumer calls [Validate] on the records that it fetches.
package franz

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
)

// A Hook rejects invalid records. It must come after all hooks that modify records.
// The validator's mode applies: in mode Observe, no record is rejected.
type Hook struct {
	Validator *envelope.Validator
	// Skip, if set, reports whether a record is exempt from validation, for example
	// because of its topic.
	Skip func(*kgo.Record) bool
}

var _ kgo.HookProduceRecordBuffered = (*Hook)(nil)

// OnProduceRecordBuffered implements kgo.HookProduceRecordBuffered.
func (h *Hook) OnProduceRecordBuffered(r *kgo.Record) {
	if before := refusalOf(r); before != nil {
		r.Context = before.Context // it is produced again
		r.Topic = cmp.Or(r.Topic, before.topic)
	}
	if h.Skip != nil && h.Skip(r) {
		return
	}
	if err := Validate(h.Validator, envelope.Writer(), r); err != nil {
		// The copy lacks the topic. The copy also lacks kgo's private mark that lets the next
		// Produce replace the context, which holds the topic until then.
		*r = kgo.Record{Context: &refusal{r.Context, r.Topic, err}, Key: r.Key, Value: r.Value, Headers: r.Headers,
			Timestamp: r.Timestamp, Partition: r.Partition, Attrs: r.Attrs, ProducerEpoch: r.ProducerEpoch,
			ProducerID: r.ProducerID, LeaderEpoch: r.LeaderEpoch, Offset: r.Offset}
	}
}

// Validate validates a record's event and key in the given role. See
// [envelope.Validator.ValidateKafkaRecord].
func Validate(v *envelope.Validator, role envelope.Role, r *kgo.Record) error {
	headers := make([]envelope.Header, 0, 16) // on the stack
	for _, h := range r.Headers {
		headers = append(headers, envelope.Header(h))
	}
	return v.ValidateKafkaRecord(role, r.Topic, r.Key, headers, r.Value)
}

// A refusal stands in the context of a record that was refused.
type refusal struct {
	context.Context // which the record had
	topic           string
	err             error
}

func refusalOf(r *kgo.Record) *refusal {
	found, _ := r.Context.(*refusal)
	return found
}

// Refusal returns the reason why a Hook rejected the record, or nil if it did not. The
// error wraps an *envelope.InvalidError.
func Refusal(r *kgo.Record) error {
	found := refusalOf(r)
	if found == nil {
		return nil
	}
	return fmt.Errorf("record for topic %s was rejected: %w", found.topic, found.err)
}

// A Client is a kgo client that rejects invalid events.
type Client struct{ *kgo.Client }

// NewClient returns a client that runs the hook after all other hooks.
func NewClient(h *Hook, opts ...kgo.Opt) (*Client, error) {
	client, err := kgo.NewClient(append(opts[:len(opts):len(opts)], kgo.WithHooks(h))...)
	if err != nil {
		return nil, err
	}
	return &Client{client}, nil
}

// Produce is like kgo's Produce. The promise of a rejected record receives the error
// from Refusal, and the record with its topic restored.
func (c *Client) Produce(ctx context.Context, r *kgo.Record, promise func(*kgo.Record, error)) {
	c.Client.Produce(ctx, r, explained(promise))
}

// TryProduce is kgo's TryProduce, with promises as in Produce.
func (c *Client) TryProduce(ctx context.Context, r *kgo.Record, promise func(*kgo.Record, error)) {
	c.Client.TryProduce(ctx, r, explained(promise))
}

// ProduceSync is like kgo's ProduceSync, with errors as in Produce. Valid records are
// produced even if others are rejected.
func (c *Client) ProduceSync(ctx context.Context, records ...*kgo.Record) kgo.ProduceResults {
	results := c.Client.ProduceSync(ctx, records...)
	for i, r := range results {
		results[i].Err = explain(r.Record, r.Err)
	}
	return results
}

func explained(promise func(*kgo.Record, error)) func(*kgo.Record, error) {
	if promise == nil {
		return nil
	}
	return func(r *kgo.Record, err error) { promise(r, explain(r, err)) }
}

// explain returns why a record failed, and undoes what the hook did to it.
func explain(r *kgo.Record, err error) error {
	why := Refusal(r)
	if why == nil {
		return err
	}
	found := refusalOf(r)
	r.Context, r.Topic = found.Context, found.topic
	return why
}
