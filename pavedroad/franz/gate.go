package franz

import (
	"context"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// A gate admits the records of a round to the client's buffer: in order, without a gap, and into one batch
// for each partition. The client may fail or send a batch while the round is being filled, and reports
// that only later. A record in a second batch could then overtake the first batch.
type gate struct {
	mu       sync.Mutex
	admitted int
	hasBatch map[batchKey]bool
}

type batchKey struct {
	topic     string
	partition int
}

// A ticket is a record's place in its round.
type ticket struct {
	gate              *gate
	position          int
	admitted, refused bool
}

type ticketKey struct{}

func (t *ticket) attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, ticketKey{}, t)
}

// admit is called for each record, and again if the record would open a batch.
func (t *ticket) admit(batch batchKey) bool {
	g := t.gate
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case t.position == g.admitted:
		t.admitted, g.admitted = true, t.position+1
	case t.admitted && !g.hasBatch[batch]:
		g.hasBatch[batch] = true
	default: // the gap refuses the rest of the round too
		t.refused, g.admitted = true, min(g.admitted, t.position)
	}
	return !t.refused
}

// A gatedPartitioner partitions by key, and fails the records that their gate refuses.
// Only a partitioner hears of a new batch before the record is in that batch.
// TestClientCallsThatTheGateReliesOn fails if a new franz-go calls the partitioner differently.
type gatedPartitioner struct{ kgo.TopicPartitioner }

func (gatedPartitioner) ForTopic(topic string) kgo.TopicPartitioner {
	return gatedPartitioner{TopicPartitioner: kgo.StickyKeyPartitioner(nil).ForTopic(topic)}
}

// OnNewBatch makes the client call Partition again before the client opens a batch.
func (gatedPartitioner) OnNewBatch() {}

func (p gatedPartitioner) Partition(r *kgo.Record, partitions int) int {
	partition := p.TopicPartitioner.Partition(r, partitions)
	if t, ok := r.Context.Value(ticketKey{}).(*ticket); ok && !t.admit(batchKey{topic: r.Topic, partition: partition}) {
		return -1
	}
	return partition
}
