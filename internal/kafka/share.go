package kafka

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// How often a member tells its group how far it came, and asks how far all are,
// in poll intervals.
const commitEvery = 2

// Join reads ranges as a member of a group, whose members get some partitions
// each. It goes on where the group's offsets are, if that is within a range,
// and calls each for every partition that it is given. [Member.Commit] commits what each
// has passed to [Reader.Hold]. Join returns when the group has reached the end of
// every range, so that a member that is left alone takes over the rest; or, if an
// each returned before its range ended, when all have returned.
//
// Even with an error it returns a member, which keeps its partitions until [Member.Leave].
func (c *Client) Join(ctx context.Context, group, topic string, ranges []Range, each func(context.Context, *Reader) error) (*Member, error) {
	m := &Member{delivery: c.delivery(ctx, topic, each), name: group, ranges: map[int32]Range{}, leaving: make(chan struct{})}
	for _, r := range ranges {
		m.ranges[r.Partition] = r
	}
	m.group.Go(m.run)
	return m, m.group.Wait()
}

// A Member is one of a group.
type Member struct {
	*delivery
	name    string
	ranges  map[int32]Range
	client  *kgo.Client // nil before it joins
	leaving chan struct{}

	settling sync.Mutex // held to change the assignment, and to decide that reading is finished
	finished bool
}

// Leave gives the partitions to the other members. It commits nothing.
func (m *Member) Leave() {
	if close(m.leaving); m.client != nil {
		m.client.CloseAllowingRebalance()
	}
}

func (m *Member) run() (err error) {
	defer m.finishIf(func() bool { return true })
	if err := m.checkCommitted(); err != nil {
		return err
	}
	m.client, err = m.consumer(kgo.ConsumerGroup(m.name), kgo.ConsumeTopics(m.topic), kgo.DisableAutoCommit(),
		kgo.BlockRebalanceOnPoll(), // records of one assignment never reach a reader of the next
		kgo.OnPartitionsAssigned(func(_ context.Context, consumer *kgo.Client, partitions map[string][]int32) {
			consumer.ResumeFetchPartitions(partitions) // an earlier assignment may have paused them
		}),
		kgo.AdjustFetchOffsetsFn(m.assigned), kgo.OnPartitionsRevoked(m.revoked), kgo.OnPartitionsLost(m.lost))
	if err != nil {
		return err
	}
	for next := time.Now(); ; {
		if err := m.fetch(m.client); err != nil {
			return err
		}
		if time.Now().Before(next) {
			continue
		}
		next = time.Now().Add(commitEvery * m.pollWait())
		if err := m.commit(m.ctx, m.client); isRefused(err) { // after another error, such as a rebalance, the next commit repeats it
			return m.explain(m.ctx, "commit offsets of group "+m.name, err)
		}
		if m.open() > 0 {
			continue
		}
		committed, err := m.committed()
		if err != nil {
			return m.explain(m.ctx, "read offsets of group "+m.name, err)
		}
		id, generation := m.client.GroupMetadata()
		if m.finishIf(func() bool { return m.left() || m.over(committed, id, generation) }) {
			return nil
		}
	}
}

// finishIf freezes the assignment if the condition holds for it.
func (m *Member) finishIf(condition func() bool) bool {
	m.settling.Lock()
	defer m.settling.Unlock()
	m.finished = condition()
	return m.finished
}

// assigned starts readers where the group came to. It is called with the offsets
// that the group has committed.
func (m *Member) assigned(_ context.Context, offsets map[string]map[int32]kgo.Offset) (map[string]map[int32]kgo.Offset, error) {
	m.settling.Lock()
	defer m.settling.Unlock()
	if m.finished {
		return offsets, nil
	}
	for p, committed := range offsets[m.topic] {
		r := m.ranges[p]
		r.Partition = p
		offset, skipped := committed.EpochOffset().Offset, int64(0)
		if offset >= 0 && r.From < r.To {
			skipped = max(r.From-offset, 0)
		}
		r.From = max(r.From, offset)
		m.start(r, skipped)
		offsets[m.topic][p] = kgo.NewOffset().At(r.From)
	}
	return offsets, nil
}

// revoked lets the readers of partitions that another member will read finish
// with what they have.
func (m *Member) revoked(ctx context.Context, consumer *kgo.Client, partitions map[string][]int32) {
	m.release(partitions[m.topic], func() { _ = m.commit(ctx, consumer) }) // else the next owner reads them again
}

// lost is called when the group has given the partitions away already.
func (m *Member) lost(_ context.Context, _ *kgo.Client, partitions map[string][]int32) {
	m.release(partitions[m.topic], func() {})
}

func (m *Member) release(partitions []int32, then func()) {
	m.settling.Lock()
	if m.finished { // the next owner must start after the last commit
		m.settling.Unlock()
		if len(partitions) > 0 {
			<-m.leaving
		}
		return
	}
	defer m.settling.Unlock()
	m.mu.Lock()
	var leaving []*Reader
	for _, p := range partitions {
		if r := m.readers[p]; r != nil {
			r.revoked.Store(true)
			r.end()
			leaving = append(leaving, r)
		}
	}
	m.mu.Unlock()
	for _, r := range leaving {
		<-r.gone
		r.Hold(0)
	}
	then()
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range leaving {
		delete(m.readers, r.Partition)
	}
}

// left reports that an each ended before its range, and that all have ended.
func (m *Member) left() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	early := false
	for _, r := range m.readers {
		select {
		case <-r.gone:
			early = early || r.worked() < r.To
		default:
			return false
		}
	}
	return early
}

// over reports that the group has read every range. What another member only holds counts
// in the present generation of the group: an earlier holder may have died, or given it up.
func (m *Member) over(committed map[int32]position, id string, generation int32) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, r := range m.ranges {
		at := committed[p]
		reached := at.offset
		if own := m.readers[p]; own != nil {
			reached = own.worked()
		} else if at.generation == generation && at.member != id {
			reached = max(reached, at.worked)
		}
		if r.From < r.To && reached < r.To {
			return false
		}
	}
	return true
}
