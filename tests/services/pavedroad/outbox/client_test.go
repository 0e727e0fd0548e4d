package outbox

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/pavedroad/outbox"
)

// newBroker returns a system without a database. The topic has one partition.
func newBroker(t *testing.T) system {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic))
	must(t, err)
	t.Cleanup(cluster.Close)
	return system{TB: t, cluster: cluster, brokers: cluster.ListenAddrs()}
}

// A script holds a partitioner's remaining answers for one record.
type script struct {
	answers []int
	surplus int // calls after the last answer
}

type scriptKey struct{}

// A scriptedPartitioner answers from the script in a record's context.
type scriptedPartitioner struct{}

func (p scriptedPartitioner) ForTopic(string) kgo.TopicPartitioner { return p }
func (scriptedPartitioner) RequiresConsistency(*kgo.Record) bool   { return true }
func (scriptedPartitioner) OnNewBatch()                            {}

func (scriptedPartitioner) Partition(r *kgo.Record, _ int) (partition int) {
	switch s, ok := r.Context.Value(scriptKey{}).(*script); {
	case !ok:
	case len(s.answers) == 0:
		s.surplus++
	default:
		partition, s.answers = s.answers[0], s.answers[1:]
	}
	return partition
}

// The gate of pavedroad/franz relies on behaviour that franz-go does not promise. For a known topic, Produce
// calls the partitioner before returning: twice for a record that opens a batch, and once for any other record.
// An invalid answer to either call fails only that record. The other records are sent in the announced batches.
func TestClientCallsThatTheGateReliesOn(t *testing.T) {
	s := newBroker(t)
	client := s.client(kgo.ManualFlushing(), kgo.RecordPartitioner(scriptedPartitioner{}), kgo.ProducerBatchMaxBytes(1024))
	client.Produce(t.Context(), &kgo.Record{Topic: topic}, nil) // makes the topic known
	must(t, client.Flush(t.Context()))

	produce := func(name string, size int, answers ...int) {
		calls := &script{answers: answers}
		record := &kgo.Record{Topic: topic, Value: make([]byte, size)}
		client.Produce(context.WithValue(t.Context(), scriptKey{}, calls), record, func(_ *kgo.Record, err error) {
			if (err != nil) != slices.Contains(answers, -1) {
				t.Errorf("a record that %s: the result is %v", name, err)
			}
		})
		if got := len(answers) - len(calls.answers) + calls.surplus; got != len(answers) {
			t.Errorf("a record that %s: %d calls of the partitioner, want %d", name, got, len(answers))
		}
	}
	var batches []int32
	s.cluster.ControlKey(kmsg.Produce.Int16(), func(request kmsg.Request) (kmsg.Response, error, bool) {
		s.cluster.KeepControl()
		var batch kmsg.RecordBatch
		if err := batch.ReadFrom(request.(*kmsg.ProduceRequest).Topics[0].Partitions[0].Records); err != nil {
			t.Error(err)
		}
		if batches = append(batches, batch.NumRecords); len(batches) == 1 {
			produce("follows a batch in flight", 1, 0, 0)
		}
		return nil, nil, false
	})
	produce("opens a batch", 500, 0, 0)
	produce("joins the batch", 1, 0)
	produce("is refused at once", 1, -1)
	produce("is refused a second batch", 600, 0, -1)
	produce("follows the refusals", 1, 0)
	must(t, client.Flush(t.Context()))
	if stored := s.cluster.PartitionInfo(topic, 0).HighWatermark; stored != 5 || !slices.Equal(batches, []int32{3, 1}) {
		t.Errorf("%d records, and batches of %v after the first record; want 5 and [3 1]", stored, batches)
	}
}

func TestTopicNameThatIsTooLongIsRejected(t *testing.T) {
	p := newBroker(t).publisher()
	for _, lastKey := range []string{"another", "repeated"} {
		results := p.Publish(t.Context(), []outbox.Message{
			{Topic: topic, Key: "repeated"}, {Topic: strings.Repeat("x", 250)}, {Topic: topic, Key: lastKey}})
		if results[0] != nil || !errors.Is(results[1], outbox.ErrRejected) || results[2] != nil {
			t.Errorf("%s key: got %v", lastKey, results)
		}
	}
}
