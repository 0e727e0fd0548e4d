package franz

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The timestamps that ask for the two ends of a partition.
const (
	oldestOffset = -2
	nextOffset   = -1
)

func groupOf(client *kgo.Client) string {
	group, _ := client.OptValue(kgo.ConsumerGroup).(string)
	return group
}

// lagWithin is lagOf with a time limit.
func lagWithin(ctx context.Context, client *kgo.Client, limit time.Duration) (map[string]int64, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	lag, err := lagOf(ctx, client)
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, fmt.Errorf("the brokers did not answer within %s: %w", limit, err)
	}
	return lag, err
}

// lagOf returns, by topic, how many offsets the client's group has yet to commit. It needs what
// reading needs: a login, the topics, their leaders and the group's coordinator.
func lagOf(ctx context.Context, client *kgo.Client) (map[string]int64, error) {
	partitions, err := consumedPartitions(ctx, client)
	if err != nil {
		return nil, err
	}
	committed, err := committedOffsets(ctx, client)
	if err != nil {
		return nil, fmt.Errorf("group %s: %w", groupOf(client), err)
	}
	starts, err := listOffsets(ctx, client, partitions, oldestOffset)
	if err != nil {
		return nil, err
	}
	ends, err := listOffsets(ctx, client, partitions, nextOffset)
	if err != nil {
		return nil, err
	}
	lag := map[string]int64{}
	for p, end := range ends {
		next := max(committed[p], starts[p])
		lag[p.topic] += max(end-next, 0)
	}
	return lag, nil
}

func consumedPartitions(ctx context.Context, client *kgo.Client) (map[string][]int32, error) {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil asks for all
	for _, topic := range client.GetConsumeTopics() {
		request.Topics = append(request.Topics, kmsg.MetadataRequestTopic{Topic: &topic})
	}
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, err
	}
	partitions := map[string][]int32{}
	for _, t := range response.Topics {
		if t.Topic == nil {
			continue
		}
		if err := kerr.ErrorForCode(t.ErrorCode); err != nil {
			return nil, fmt.Errorf("topic %s: %w", *t.Topic, err)
		}
		for _, p := range t.Partitions {
			partitions[*t.Topic] = append(partitions[*t.Topic], p.Partition)
		}
	}
	if len(partitions) == 0 {
		return nil, errNoMatch
	}
	return partitions, nil
}

var errNoMatch = errors.New("no topic matches the consumer's patterns")

func committedOffsets(ctx context.Context, client *kgo.Client) (map[topicPartition]int64, error) {
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = groupOf(client)
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, err
	}
	offsets := map[topicPartition]int64{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			offsets[topicPartition{t.Topic, p.Partition}] = p.Offset
		}
	}
	if response.ErrorCode == kerr.GroupIDNotFound.Code { // no member has joined yet
		return offsets, nil
	}
	return offsets, kerr.ErrorForCode(response.ErrorCode)
}

func listOffsets(ctx context.Context, client *kgo.Client, partitions map[string][]int32, timestamp int64) (map[topicPartition]int64, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	for topic, numbers := range partitions {
		t := kmsg.ListOffsetsRequestTopic{Topic: topic}
		for _, number := range numbers {
			p := kmsg.NewListOffsetsRequestTopicPartition()
			p.Partition, p.Timestamp = number, timestamp
			t.Partitions = append(t.Partitions, p)
		}
		request.Topics = append(request.Topics, t)
	}
	response, err := request.RequestWith(ctx, client)
	if err != nil {
		return nil, err
	}
	offsets := map[topicPartition]int64{}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
				return nil, fmt.Errorf("topic %s, partition %d: %w", t.Topic, p.Partition, err)
			}
			offsets[topicPartition{t.Topic, p.Partition}] = p.Offset
		}
	}
	return offsets, nil
}
