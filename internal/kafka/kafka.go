// Package kafka reads a range of a topic, all partitions side by side: alone,
// or as a member of a consumer group whose members share the partitions. It is
// the home of the Kafka client. Nothing is written to a broker but the offsets
// of a group that was asked for, and the records of [Client.Write].
//
// [Dial] connects, [Client.Ranges] finds out what there is to read, and
// [Client.Read] or [Client.Join] reads it.
package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// How long a broker that does not answer is asked again.
const patience = 10 * time.Second

// A Client knows a cluster.
type Client struct {
	brokers  []string
	options  []kgo.Opt
	ask      *kgo.Client
	timeout  time.Duration
	throttle *throttle
}

// Dial prepares a client for the brokers, as host:port. It connects when it is
// used. Environ answers for the variables whose names begin with EVCTL_KAFKA,
// which count before the settings, and for those that the settings name.
func Dial(brokers []string, settings Settings, environ func(string) string) (*Client, error) {
	settings, err := settings.resolve(environ)
	if err != nil {
		return nil, err
	}
	secured, err := settings.security(environ)
	if err != nil {
		return nil, err
	}
	throttle := &throttle{}
	options := append(secured, kgo.WithHooks(throttle), kgo.SeedBrokers(brokers...), kgo.ClientID("evctl"),
		kgo.RequestRetries(4), kgo.RetryTimeout(patience), kgo.DialTimeout(patience/2))
	ask, err := kgo.NewClient(options...)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", strings.Join(brokers, ","), err)
	}
	return &Client{brokers, options, ask, settings.Timeout, throttle}, nil
}

// Options returns the addresses and the login, for a client that another package creates.
func (c *Client) Options() []kgo.Opt { return slices.Clone(c.options) }

// Close ends all connections.
func (c *Client) Close() { c.ask.Close() }

// A Range is a part of a partition: offsets from From up to To, without To, and of
// these the records that Period holds.
type Range struct {
	Partition int32
	From, To  int64
	Period    Period
}

// What asks for the ends of a partition in place of a time.
const (
	latest   = -1
	earliest = -2
	newest   = -3   // the record with the greatest time
	stable   = -100 // the first offset of an open transaction, or else latest
)

// Ranges tells what each partition holds between two times of records, or from
// its start and up to its present end where a time is zero. Sorted by partition.
// The end is the high watermark, so it includes records behind an open transaction.
// Producers set the times, so an old record can follow a newer one: a range always
// extends to the end, and its Period selects the records.
func (c *Client) Ranges(ctx context.Context, topic string, from, to time.Time) ([]Range, error) {
	partitions, err := c.partitions(ctx, topic)
	if err != nil {
		return nil, c.explain(ctx, "read metadata of "+topic, err)
	}
	ranges, err := c.ranges(ctx, topic, partitions, from, to)
	if err != nil {
		return nil, c.explain(ctx, "list offsets of "+topic, err)
	}
	return ranges, nil
}

func (c *Client) ranges(ctx context.Context, topic string, partitions []int32, from, to time.Time) ([]Range, error) {
	end, err := c.offsets(ctx, topic, partitions, latest)
	if err != nil {
		return nil, err
	}
	start, err := c.starts(ctx, topic, partitions, from)
	if err != nil {
		return nil, err
	}
	var ranges []Range
	for _, p := range partitions {
		ranges = append(ranges, Range{Partition: p, From: min(start[p], end[p]), To: end[p], Period: Period{from, to}})
	}
	return ranges, nil
}

func millis(t time.Time, zero int64) int64 {
	if t.IsZero() {
		return zero
	}
	return t.UnixMilli()
}

func (c *Client) metadata(ctx context.Context, topic string) (*kmsg.MetadataResponseTopic, error) {
	request := kmsg.NewPtrMetadataRequest()
	wanted := kmsg.NewMetadataRequestTopic()
	wanted.Topic = kmsg.StringPtr(topic)
	request.Topics = append(request.Topics, wanted)
	answer, err := request.RequestWith(ctx, c.ask)
	if err != nil {
		return nil, err
	}
	if len(answer.Topics) != 1 {
		return nil, kerr.UnknownTopicOrPartition
	}
	return &answer.Topics[0], kerr.ErrorForCode(answer.Topics[0].ErrorCode)
}

// partitions lists those of a topic, sorted.
func (c *Client) partitions(ctx context.Context, topic string) ([]int32, error) {
	metadata, err := c.metadata(ctx, topic)
	if err != nil {
		return nil, err
	}
	var partitions []int32
	for _, p := range metadata.Partitions {
		partitions = append(partitions, p.Partition)
	}
	if len(partitions) == 0 {
		return nil, errors.New("the topic has no partitions")
	}
	slices.Sort(partitions)
	return partitions, nil
}

var errNoPartition = errors.New("the broker's response omits the partition")

// offsets asks for the first offset at or after a time in milliseconds; -1 where
// the broker finds none.
func (c *Client) offsets(ctx context.Context, topic string, partitions []int32, at int64) (map[int32]int64, error) {
	found := map[int32]int64{}
	for _, shard := range c.ask.RequestSharded(ctx, listOffsets(topic, partitions, at)) {
		if shard.Err != nil {
			return nil, shard.Err
		}
		for _, t := range shard.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range t.Partitions {
				if err := kerr.ErrorForCode(p.ErrorCode); err != nil {
					return nil, fmt.Errorf("partition %d: %w", p.Partition, err)
				}
				found[p.Partition] = p.Offset
			}
		}
	}
	for _, p := range partitions {
		if offset, ok := found[p]; !ok || offset < 0 && (at == latest || at == earliest) {
			return nil, fmt.Errorf("partition %d: %w", p, errNoPartition)
		}
	}
	return found, nil
}

func listOffsets(topic string, partitions []int32, at int64) *kmsg.ListOffsetsRequest {
	request := kmsg.NewPtrListOffsetsRequest()
	request.ReplicaID = -1
	if at == stable {
		request.IsolationLevel, at = 1, latest
	}
	wanted := kmsg.NewListOffsetsRequestTopic()
	wanted.Topic = topic
	for _, p := range partitions {
		partition := kmsg.NewListOffsetsRequestTopicPartition()
		partition.Partition, partition.Timestamp = p, at
		wanted.Partitions = append(wanted.Partitions, partition)
	}
	request.Topics = append(request.Topics, wanted)
	return request
}
