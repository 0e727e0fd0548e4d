package inbox_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// fill writes one batch of records, so that one fetch has them all.
func (b broker) fill(values ...string) franz.ConsumeOptions {
	client, err := kgo.NewClient(kgo.SeedBrokers(b.seeds...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ManualFlushing())
	must(b.T, err)
	defer client.Close()
	for _, value := range values {
		client.Produce(b.Context(), &kgo.Record{Topic: topic, Partition: 1, Value: []byte(value), Headers: []kgo.RecordHeader{{Key: "traceparent", Value: []byte("of " + value)}}}, nil)
	}
	must(b.T, client.Flush(b.Context()))
	return franz.ConsumeOptions{Brokers: b.seeds, Group: "g", Topics: []string{topic}, Logger: slog.New(slog.DiscardHandler)}
}

func TestBatchCommitsWhatIsHandled(t *testing.T) {
	b := newBroker(t)
	results := []struct {
		handled int
		err     error
	}{{1, errors.New("timeout")}, {1, nil}, {3, errors.New("no commit")}, {9, nil}, {-1, errors.New("timeout")}, {2, inbox.ErrTooOld}}
	var calls []string
	err := franz.ConsumeBatch(t.Context(), b.fill("a", "b", "c", "d"), func(_ context.Context, records []inbox.Record) (int, error) {
		var call string
		for _, r := range records {
			if r.Origin != (inbox.Origin{Topic: topic, Partition: 1, Offset: int64(r.Value[0] - 'a')}) || r.Traceparent != "of "+string(r.Value) {
				t.Errorf("got %+v", r)
			}
			call += string(r.Value)
			r.Value[0] = '?'
		}
		calls = append(calls, call)
		return results[len(calls)-1].handled, results[len(calls)-1].err
	})
	if want := []string{"abcd", "bcd", "bcd", "bcd", "bcd", "bcd"}; !errors.Is(err, inbox.ErrTooOld) || !slices.Equal(calls, want) {
		t.Errorf("the calls were %q, want %q: %v", calls, want, err)
	}
	b.awaitOffsets("g", [partitions]int64{1: 3})
}

func TestTooOldStopsConsume(t *testing.T) {
	b := newBroker(t)
	options := b.fill("new", "old", "behind")
	for range 2 { // a restart stops at the same record
		err := franz.Consume(t.Context(), options, func(_ context.Context, value []byte) error {
			if string(value) == "old" {
				return fmt.Errorf("wrapped: %w", inbox.ErrTooOld)
			}
			return nil
		})
		if !errors.Is(err, inbox.ErrTooOld) || !strings.Contains(err.Error(), "offset 1 of orders.events, partition 1") {
			t.Errorf("got %v", err)
		}
		b.awaitOffsets("g", [partitions]int64{1: 1})
	}
}
