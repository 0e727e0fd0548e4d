package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// ErrFenced says that a later [Client.Appender] has taken the partition.
var ErrFenced = errors.New("another run has taken over the partition")

// ErrForeign says that another producer has written to an [Appender]'s partition.
var ErrForeign = errors.New("another producer has written to the partition")

// transactionTimeout is below the brokers' default maximum of 15 minutes.
const transactionTimeout = 10 * time.Minute

// An Appender writes to one partition in transactions, so that a failure leaves neither a gap
// nor a repeat among the committed records. It commits nothing behind another producer's record.
// After an error it can only be closed.
type Appender struct {
	// End is the partition's high watermark before the open transaction. Set it before the first Append.
	End int64

	client    *Client
	producer  *kgo.Client
	id, topic string
	partition int32
	first     *kgo.Record // of the open transaction
	held      *kgo.Record // its newest record, which Commit may extend
	count     int64       // its records
	failed    atomic.Pointer[error]
	done      func(*kgo.Record, error)
}

// AnySize returns the options with which a producer leaves the limit of a record's size to the broker.
func AnySize() []kgo.Opt {
	return []kgo.Opt{kgo.ProducerBatchMaxBytes(1 << 29), kgo.BrokerMaxWriteBytes(1 << 30)}
}

// Appender takes the transactional id from whoever has it. When it returns, the earlier owner's
// open transaction is aborted, and the brokers refuse that owner's writes.
func (c *Client) Appender(ctx context.Context, id, topic string, partition int32, maxBytes int) (*Appender, error) {
	producer, err := kgo.NewClient(append(slices.Clone(c.options),
		kgo.TransactionalID(id), kgo.TransactionTimeout(transactionTimeout), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.RequestRetries(20), kgo.RetryTimeout(c.timeout), kgo.RecordDeliveryTimeout(max(4*c.timeout, time.Second)),
		kgo.ProducerBatchMaxBytes(int32(maxBytes)), kgo.BrokerMaxWriteBytes(1<<30), kgo.MaxBufferedBytes(2*maxBytes))...)
	if err != nil {
		return nil, err
	}
	a := &Appender{client: c, producer: producer, id: id, topic: topic, partition: partition}
	a.done = func(_ *kgo.Record, err error) {
		if err != nil {
			a.failed.CompareAndSwap(nil, new(err))
		}
	}
	if _, _, err := producer.ProducerID(ctx); err != nil {
		producer.Close()
		return nil, a.explain(ctx, err)
	}
	return a, nil
}

// Append adds a record with the present time to the open transaction, or begins one.
// The record's bytes must not change afterwards.
func (a *Appender) Append(ctx context.Context, r Record) error {
	if a.held != nil {
		a.producer.Produce(ctx, a.held, a.done)
	} else if err := a.producer.BeginTransaction(); err != nil {
		return a.explain(ctx, err)
	}
	a.held = &kgo.Record{Topic: a.topic, Partition: a.partition, Key: r.Key, Value: r.Value, Headers: r.Headers}
	a.first, a.count = cmp.Or(a.first, a.held), a.count+1
	if err := a.failed.Load(); err != nil {
		return a.explain(ctx, *err)
	}
	return nil
}

// Commit adds a header to the last record, and ends the transaction once all replicas have
// all its records. Without records it does nothing.
func (a *Appender) Commit(ctx context.Context, last Header) error {
	if a.held == nil {
		return nil
	}
	a.held.Headers = append(slices.Clip(a.held.Headers), last)
	a.producer.Produce(ctx, a.held, a.done)
	err := a.producer.Flush(ctx)
	if failed := a.failed.Load(); failed != nil {
		err = *failed
	}
	if err != nil {
		return a.explain(ctx, err)
	}
	if err := a.alone(ctx); err != nil {
		return err
	}
	if err := a.producer.EndTransaction(ctx, kgo.TryCommit); err != nil {
		return a.explain(ctx, err)
	}
	const marker = 1
	a.End, a.first, a.held, a.count = a.held.Offset+1+marker, nil, nil, 0
	return nil
}

// alone tells from the offsets of the open transaction whether a foreign record lies among or before
// its records. Offsets before them are read, because a broker may write further markers.
func (a *Appender) alone(ctx context.Context) error {
	if a.held.Offset-a.first.Offset >= a.count {
		return ErrForeign
	} else if a.first.Offset <= a.End {
		return nil
	}
	foreign, err := a.client.Last(ctx, a.topic, Range{Partition: a.partition, From: max(a.End-1, 0), To: a.first.Offset})
	if foreign != nil {
		return ErrForeign
	}
	return err
}

// Close leaves an open transaction to the next owner of the id, or to the brokers' timeout.
func (a *Appender) Close() { a.producer.Close() }

func (a *Appender) explain(ctx context.Context, err error) error {
	what := fmt.Sprintf("write to %s/%d", a.topic, a.partition)
	switch {
	case errors.Is(err, kerr.ProducerFenced), errors.Is(err, kerr.InvalidProducerEpoch):
		return &Error{what + ": " + ErrFenced.Error() + ", or the transaction has timed out", "run again once no other run is active", ErrFenced}
	case errors.Is(err, kerr.TransactionalIDAuthorizationFailed):
		return &Error{what + ": permission denied for the transactional id " + a.id, "grant Write and Describe on that id, or on its prefix", err}
	case errors.Is(err, kerr.MessageTooLarge):
		return &Error{what + ": a record is larger than the topic allows", "raise max.message.bytes of " + a.topic + ", and run again", err}
	}
	return a.client.explain(ctx, what, err)
}
