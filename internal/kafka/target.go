package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A TopicConfig holds the settings of a topic that concern a writer.
type TopicConfig struct {
	MaxBytes  int // of a batch
	Compacted bool
}

// DefaultMaxBytes is Kafka's default for max.message.bytes.
const DefaultMaxBytes = 1<<20 + 12

// Config reads the settings of a topic.
func (c *Client) Config(ctx context.Context, topic string) (TopicConfig, error) {
	request := kmsg.NewPtrDescribeConfigsRequest()
	request.Resources = []kmsg.DescribeConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: []string{"cleanup.policy", "max.message.bytes"},
	}}
	config := TopicConfig{MaxBytes: DefaultMaxBytes}
	response, err := request.RequestWith(ctx, c.ask)
	for i := 0; err == nil && i < len(response.Resources); i++ {
		err = kerr.ErrorForCode(response.Resources[i].ErrorCode)
		for _, setting := range response.Resources[i].Configs {
			switch {
			case setting.Value == nil:
			case setting.Name == "cleanup.policy":
				config.Compacted = strings.Contains(*setting.Value, "compact")
			case setting.Name == "max.message.bytes":
				n, _ := strconv.Atoi(*setting.Value)
				config.MaxBytes = min(max(cmp.Or(n, DefaultMaxBytes), 512), 1<<29) // the client's bounds
			}
		}
	}
	if err != nil {
		return config, c.explain(ctx, "describe the configuration of "+topic, err)
	}
	return config, nil
}

// Create makes a topic without compaction and with the cluster's default replication,
// unless the topic exists.
func (c *Client) Create(ctx context.Context, topic string, partitions, maxBytes int) error {
	return c.create(ctx, topic, partitions, maxBytes, false)
}

// CheckCreate returns the error that Create would, and creates nothing.
func (c *Client) CheckCreate(ctx context.Context, topic string, partitions, maxBytes int) error {
	return c.create(ctx, topic, partitions, maxBytes, true)
}

func (c *Client) create(ctx context.Context, topic string, partitions, maxBytes int, validateOnly bool) error {
	request := kmsg.NewPtrCreateTopicsRequest()
	request.ValidateOnly = validateOnly
	request.Topics = []kmsg.CreateTopicsRequestTopic{{Topic: topic, NumPartitions: int32(partitions), ReplicationFactor: -1,
		Configs: []kmsg.CreateTopicsRequestTopicConfig{
			{Name: "cleanup.policy", Value: new("delete")}, {Name: "max.message.bytes", Value: new(strconv.Itoa(maxBytes))},
		}}}
	response, err := request.RequestWith(ctx, c.ask)
	what := "create " + topic
	if err == nil && len(response.Topics) == 1 {
		err = kerr.ErrorForCode(response.Topics[0].ErrorCode)
		if said := response.Topics[0].ErrorMessage; said != nil && *said != "" {
			what += fmt.Sprintf(" (the broker says %q)", *said)
		}
	}
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return c.explain(ctx, what, err)
	}
	return nil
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

// Last returns the last committed record of a range, or nil.
func (c *Client) Last(ctx context.Context, topic string, r Range) (last *Record, err error) {
	for size := int64(16); last == nil && err == nil && r.To > r.From; size *= 16 {
		tail := Range{Partition: r.Partition, From: max(r.From, r.To-size), To: r.To}
		r.To = tail.From
		err = c.Read(ctx, topic, []Range{tail}, func(_ context.Context, reader *Reader) error {
			for {
				record, err := reader.Next()
				if err == io.EOF {
					return nil
				} else if err != nil {
					return err
				}
				last = &record
			}
		})
	}
	return last, err
}
