package kafka

import (
	"context"
	"io"
	"time"
)

// search returns the first offset at or after a time for which the broker has found none, or else the stable end.
// Kafka looks only in the first segment that has reached the time, so it finds nothing if compaction
// or DeleteRecords has removed that segment's matches, whatever later segments hold.
func (c *Client) search(ctx context.Context, topic string, partition int32, at time.Time) (offset int64, err error) {
	_, all, err := c.Held(ctx, topic, partition)
	if err != nil {
		return 0, err
	}
	held := all[0]
	if held.From == held.End || c.allBefore(ctx, topic, partition, at) {
		return held.End, nil
	}
	offset = held.To
	err = c.Read(ctx, topic, []Range{held.Range}, func(_ context.Context, reader *Reader) error {
		for {
			record, err := reader.Next()
			if err == io.EOF {
				return nil
			} else if err != nil || !record.Time.Before(at) {
				offset = record.Offset
				return err
			}
		}
	})
	return offset, err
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
