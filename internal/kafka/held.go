package kafka

import (
	"context"
	"encoding/base64"
)

// Held is what a partition holds now. Its Range ends before the first open transaction.
type Held struct {
	Range
	End int64 // the high watermark
}

// Held returns the topic's id as Kafka's tools print it, and what some partitions
// hold: all, sorted, if none is named. The id is empty on brokers that have none.
func (c *Client) Held(ctx context.Context, topic string, partitions ...int32) (id string, held []Held, err error) {
	if len(partitions) == 0 {
		if partitions, err = c.partitions(ctx, topic); err != nil {
			return "", nil, c.explain(ctx, "read metadata of "+topic, err)
		}
	}
	var at [3]map[int32]int64
	// With the stable offset first, records that arrive meanwhile would look like an open transaction.
	for i, which := range []int64{earliest, latest, stable} {
		if at[i], err = c.offsets(ctx, topic, partitions, which); err != nil {
			return "", nil, c.explain(ctx, "list offsets of "+topic, err)
		}
	}
	for _, p := range partitions {
		from, end, to := at[0][p], at[1][p], at[2][p]
		held = append(held, Held{Range{Partition: p, From: from, To: to}, max(end, to)})
	}
	metadata, err := c.metadata(ctx, topic)
	if err != nil {
		return "", nil, c.explain(ctx, "read metadata of "+topic, err)
	}
	if metadata.TopicID != [16]byte{} {
		id = base64.RawURLEncoding.EncodeToString(metadata.TopicID[:])
	}
	return id, held, nil
}
