package kafka

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// starts returns by partition the first offset at or after a time, or else the stable end.
// Kafka looks only in the first segment that has reached the time, so it finds nothing if compaction
// or DeleteRecords has removed that segment's matches, whatever later segments hold. Such a partition is read.
func (c *Client) starts(ctx context.Context, topic string, partitions []int32, at time.Time) (map[int32]int64, error) {
	start, err := c.offsets(ctx, topic, partitions, millis(at, earliest))
	unknown := slices.DeleteFunc(slices.Clone(partitions), func(p int32) bool { return start[p] >= 0 })
	if err != nil || len(unknown) == 0 {
		return start, err
	}
	_, all, err := c.Held(ctx, topic, unknown...)
	if err != nil {
		return nil, err
	}
	before := c.allBefore(ctx, topic, unknown, at)
	for _, held := range all {
		p := held.Partition
		if held.From == held.End || before[p] {
			start[p] = held.End
			continue
		}
		held.Period.From = at
		first, err := c.First(ctx, topic, held.Range)
		if err != nil {
			return nil, err
		}
		if start[p] = held.To; first != nil {
			start[p] = first.Offset
		}
	}
	return start, nil
}

// allBefore reports by partition whether the broker says that no record has reached a time. Kafka can since version 3.0.
func (c *Client) allBefore(ctx context.Context, topic string, partitions []int32, at time.Time) map[int32]bool {
	const since = 7 // the version of the request
	before := map[int32]bool{}
	for _, shard := range c.ask.RequestSharded(ctx, listOffsets(topic, partitions, newest)) {
		if shard.Err != nil || shard.Resp.GetVersion() < since {
			continue
		}
		for _, t := range shard.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range t.Partitions {
				before[p.Partition] = p.ErrorCode == 0 && p.Timestamp >= 0 && p.Timestamp < at.UnixMilli()
			}
		}
	}
	return before
}
