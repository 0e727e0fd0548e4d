package kafka

import (
	"context"
	"io"
	"time"
)

// search returns the first offset at or after a time for which the broker has found none, or else the stable end.
// Kafka looks only in the first segment that has reached the time, so it finds nothing if compaction
// or DeleteRecords has removed that segment's matches, whatever later segments hold.
func (c *Client) search(ctx context.Context, topic string, partition int32, at time.Time) (int64, error) {
	_, all, err := c.Held(ctx, topic, partition)
	if err != nil {
		return 0, err
	}
	held := all[0]
	if held.From == held.End || c.allBefore(ctx, topic, partition, at) {
		return held.End, nil
	}
	held.Period.From = at
	first, err := c.First(ctx, topic, held.Range)
	if first == nil {
		return held.To, err
	}
	return first.Offset, err
}

// First returns the first committed record of a range, or nil.
func (c *Client) First(ctx context.Context, topic string, r Range) (first *Record, err error) {
	err = c.Read(ctx, topic, []Range{r}, func(_ context.Context, reader *Reader) error {
		record, err := reader.Next()
		if err == nil {
			first = &record
		} else if err == io.EOF {
			return nil
		}
		return err
	})
	return first, err
}

// allBefore reports whether the broker says that no record has reached a time. Kafka can since version 3.0.
func (c *Client) allBefore(ctx context.Context, topic string, partition int32, at time.Time) bool {
	const since = 7 // the version of the request
	answer, err := listOffsets(topic, []int32{partition}, newest).RequestWith(ctx, c.ask)
	if err != nil || answer.Version < since || len(answer.Topics) != 1 || len(answer.Topics[0].Partitions) != 1 {
		return false
	}
	p := answer.Topics[0].Partitions[0]
	return p.ErrorCode == 0 && p.Timestamp >= 0 && p.Timestamp < at.UnixMilli()
}
