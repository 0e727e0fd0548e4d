package franz

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/inbox"
)

const (
	commitInterval = 100 * time.Millisecond
	commitRetry    = time.Second
	commitTimeout  = 5 * time.Second
	revokeGrace    = 2 * time.Second
)

type topicPartition struct {
	topic  string
	number int32
}

// A member is one consumer of a group. It passes fetched records to their partitions, and
// commits what the partitions have handled.
type member struct {
	handle    func(context.Context, []inbox.Record) (int, error)
	batchSize int
	timeout   time.Duration // of a call, or 0
	connects  connects
	halt      context.CancelCauseFunc // ends run
	workers   workers
	log       *slog.Logger

	// committing is held during a commit, and to remove a partition. So no commit can follow that
	// of the partition's next owner.
	committing sync.Mutex
	mu         sync.Mutex
	partitions map[topicPartition]*partition // owned, and fetched from
}

func (m *member) run(ctx context.Context, client *kgo.Client) {
	var background sync.WaitGroup
	background.Go(func() { m.monitor(ctx, client) })
	background.Go(func() {
		for wait := commitInterval; sleep.For(ctx, wait); {
			if wait = commitInterval; !m.commit(client) {
				wait = commitRetry
			}
		}
	})
	failures := fetchLog{}
	// No partition changes its owner between a poll and AllowRebalance.
	for fetches := client.PollFetches(ctx); ctx.Err() == nil; fetches = client.PollFetches(ctx) {
		fetches.EachPartition(func(fetched kgo.FetchTopicPartition) {
			if fetched.Err != nil {
				failures.report(m.log, fetched, time.Now())
			}
			m.dispatch(ctx, client, fetched)
		})
		client.AllowRebalance()
	}
	background.Wait()
	m.revoke(client, m.all())
}

// dispatch passes records and refusals to their partition. The client itself backs off after an
// error of the group or of a whole topic.
func (m *member) dispatch(ctx context.Context, client *kgo.Client, fetched kgo.FetchTopicPartition) {
	key := topicPartition{fetched.Topic, fetched.Partition}
	if len(fetched.Records) > 0 {
		m.partition(ctx, client, key).add(fetched.Records)
	}
	namesPartition := key.topic != "" && key.number >= 0
	if fetched.Err != nil && namesPartition {
		m.partition(ctx, client, key).backOff()
	}
}

// partition starts the partition if it is new.
func (m *member) partition(ctx context.Context, client *kgo.Client, key topicPartition) *partition {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.partitions[key] == nil {
		m.partitions[key] = startPartition(ctx, client, m, key)
	}
	return m.partitions[key]
}

func (m *member) all() []*partition {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Collect(maps.Values(m.partitions))
}

func (m *member) among(topics map[string][]int32) []*partition {
	return slices.DeleteFunc(m.all(), func(p *partition) bool { return !slices.Contains(topics[p.topic], p.number) })
}

// revoke lets the calls in progress finish, commits, and gives the partitions up.
func (m *member) revoke(client *kgo.Client, partitions []*partition) {
	if len(partitions) == 0 {
		return
	}
	stop(partitions, revokeGrace)
	m.commit(client)
	m.remove(partitions)
}

// lose gives up partitions that may have another owner already.
func (m *member) lose(partitions []*partition) {
	stop(partitions, 0)
	m.remove(partitions)
}

// stop starts no further call, cancels those that outlast the grace, and waits for all of them.
func stop(partitions []*partition, grace time.Duration) {
	for _, p := range partitions {
		p.stop()
		time.AfterFunc(grace, p.cancelCall)
	}
	for _, p := range partitions {
		<-p.stopped
	}
}

func (m *member) remove(partitions []*partition) {
	m.committing.Lock()
	defer m.committing.Unlock()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, p := range partitions {
		delete(m.partitions, p.topicPartition)
		p.drop()
	}
}

// commit reports whether all that was handled before the call is committed.
func (m *member) commit(client *kgo.Client) bool {
	m.committing.Lock()
	defer m.committing.Unlock()
	var records []*kgo.Record
	partitions := m.all()
	for _, p := range partitions {
		records = append(records, p.uncommitted.Load())
	}
	handled := slices.DeleteFunc(slices.Clone(records), func(r *kgo.Record) bool { return r == nil })
	if len(handled) == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), commitTimeout)
	defer cancel()
	if err := client.CommitRecords(ctx, handled...); err != nil {
		m.log.Error("franz: offset commit failed; the records may be delivered again", "error", err)
		return false
	}
	for i, p := range partitions {
		p.uncommitted.CompareAndSwap(records[i], nil)
	}
	return true
}
