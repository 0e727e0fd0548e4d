package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A position is a group's committed offset and, from the commit's metadata, how far
// a member has worked beyond it.
type position struct {
	offset, worked int64
	generation     int32
	member         string
}

const positionFormat = "evctl %d %d %s"

func positionOf(offset int64, metadata *string) position {
	p := position{offset: offset}
	if metadata != nil {
		_, _ = fmt.Sscanf(*metadata, positionFormat, &p.worked, &p.generation, &p.member) // other clients write other text
	}
	return p
}

// Commit commits what the readers hold. It waits for the end of a rebalance.
func (m *Member) Commit(ctx context.Context) error {
	m.mu.Lock()
	for _, r := range m.readers {
		r.Done(r.worked())
	}
	m.mu.Unlock()
	for deadline := time.Now().Add(patience); ; time.Sleep(m.pollWait() / 10) {
		err := m.commit(ctx, m.client)
		if err == nil {
			return nil
		}
		if isRefused(err) || ctx.Err() != nil || time.Now().After(deadline) {
			return m.explain(ctx, "commit offsets of group "+m.name, err)
		}
	}
}

// commit tells the group how far the readers are. The offset never passes a record that
// is later than the range's Period, because a run with a later Period must read it.
func (m *Member) commit(ctx context.Context, consumer *kgo.Client) (failed error) {
	m.mu.Lock()
	offsets, worked := map[int32]kgo.EpochOffset{}, map[int32]int64{}
	for p, r := range m.readers {
		if worked[p] = r.worked(); worked[p] > r.From {
			offsets[p] = kgo.EpochOffset{Epoch: -1, Offset: min(r.done.Load(), r.later.Load())}
		}
	}
	m.mu.Unlock()
	if len(offsets) == 0 {
		return nil
	}
	ctx = kgo.PreCommitFnContext(ctx, func(request *kmsg.OffsetCommitRequest) error {
		for _, t := range request.Topics {
			for i, p := range t.Partitions {
				t.Partitions[i].Metadata = new(fmt.Sprintf(positionFormat, worked[p.Partition], request.Generation, request.MemberID))
			}
		}
		return nil
	})
	consumer.CommitOffsetsSync(ctx, map[string]map[int32]kgo.EpochOffset{m.topic: offsets}, func(_ *kgo.Client, _ *kmsg.OffsetCommitRequest, answer *kmsg.OffsetCommitResponse, err error) {
		if failed = err; answer == nil {
			return
		}
		for _, t := range answer.Topics {
			for _, p := range t.Partitions {
				failed = cmp.Or(kerr.ErrorForCode(p.ErrorCode), failed)
			}
		}
	})
	return failed
}

// isRefused tells errors of a group that do not pass.
func isRefused(err error) bool {
	return errors.Is(err, kerr.GroupAuthorizationFailed) || errors.Is(err, kerr.TopicAuthorizationFailed) ||
		errors.Is(err, kerr.InvalidGroupID) || errors.Is(err, kerr.InconsistentGroupProtocol)
}

// checkCommitted fails if an offset of the group lies beyond its partition's end. The
// group would then skip records that it has never seen.
func (m *Member) checkCommitted() error {
	committed, _ := m.committed() // a new group may have no coordinator yet; joining reports lasting errors
	partitions := slices.Sorted(maps.Keys(m.ranges))
	ends, err := m.offsets(m.ctx, m.topic, partitions, latest)
	if err != nil {
		return m.explain(m.ctx, "list offsets of "+m.topic, err)
	}
	for _, p := range partitions {
		if committed[p].offset > ends[p] {
			return &Error{
				Message: fmt.Sprintf("group %s is at offset %d of %s/%d, which ends at %d", m.name, committed[p].offset, m.topic, p, ends[p]),
				Hint:    "the topic may have been recreated: reset the group's offsets, or use a new group",
			}
		}
	}
	return nil
}

// committed asks for the offsets of the group.
func (m *Member) committed() (map[int32]position, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = m.name
	topic := kmsg.NewOffsetFetchRequestTopic()
	topic.Topic = m.topic
	group := kmsg.NewOffsetFetchRequestGroup()
	group.Group = m.name
	inGroup := kmsg.NewOffsetFetchRequestGroupTopic()
	inGroup.Topic = m.topic
	for p := range m.ranges {
		topic.Partitions = append(topic.Partitions, p)
		inGroup.Partitions = append(inGroup.Partitions, p)
	}
	request.Topics = append(request.Topics, topic)
	group.Topics = append(group.Topics, inGroup)
	request.Groups = append(request.Groups, group)
	answer, err := request.RequestWith(m.ctx, m.ask)
	if err != nil {
		return nil, err
	}
	committed := map[int32]position{}
	for _, t := range answer.Topics { // before version 8 of the request
		for _, p := range t.Partitions {
			committed[p.Partition] = positionOf(p.Offset, p.Metadata)
		}
	}
	for _, g := range answer.Groups {
		if err := kerr.ErrorForCode(g.ErrorCode); err != nil {
			return nil, err
		}
		for _, t := range g.Topics {
			for _, p := range t.Partitions {
				committed[p.Partition] = positionOf(p.Offset, p.Metadata)
			}
		}
	}
	return committed, kerr.ErrorForCode(answer.ErrorCode)
}
