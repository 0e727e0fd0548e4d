package live

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/envelope"
)

// endOffsets returns the offset after the last record of each partition.
func (s *System) endOffsets(ctx context.Context, topic string) (ends [partitions]int64, err error) {
	request := kmsg.NewPtrListOffsetsRequest()
	request.Topics = []kmsg.ListOffsetsRequestTopic{{Topic: topic}}
	for i := range int32(partitions) {
		p := kmsg.NewListOffsetsRequestTopicPartition()
		p.Partition, p.Timestamp = i, -1
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, p)
	}
	response, err := request.RequestWith(ctx, s.kafka)
	if err != nil {
		return ends, err
	}
	for _, p := range response.Topics[0].Partitions {
		ends[p.Partition], err = p.Offset, errors.Join(err, kerr.ErrorForCode(p.ErrorCode))
	}
	return ends, err
}

// lag counts the records of a topic that lie after the offsets of a group.
func (s *System) lag(ctx context.Context, group, topic string) (lag int64, err error) {
	ends, err := s.endOffsets(ctx, topic)
	if err != nil {
		return 0, err
	}
	request := kmsg.NewPtrOffsetFetchRequest()
	request.Group = group
	response, err := request.RequestWith(ctx, s.kafka)
	if err != nil {
		return 0, err
	}
	for _, end := range ends {
		lag += end
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			lag -= max(p.Offset, 0)
		}
	}
	return lag, nil
}

// Events reads a whole topic, with its duplicates.
func (s *System) Events(ctx context.Context, topic string) ([]envelope.Envelope, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	ends, err := s.endOffsets(ctx, topic)
	if err != nil {
		return nil, err
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(s.Brokers), kgo.ConsumeTopics(topic))
	if err != nil {
		return nil, err
	}
	defer client.Close()
	var events []envelope.Envelope
	for next := [partitions]int64{}; next != ends; {
		fetches := client.PollFetches(ctx)
		if err := fetches.Err(); err != nil {
			return nil, fmt.Errorf("reading %s: %w", topic, err)
		}
		for r := range fetches.RecordsAll() {
			if r.Offset >= ends[r.Partition] {
				continue
			}
			var e envelope.Envelope
			if err := json.Unmarshal(r.Value, &e); err != nil {
				return nil, fmt.Errorf("%s, partition %d, offset %d: %w", topic, r.Partition, r.Offset, err)
			}
			events, next[r.Partition] = append(events, e), r.Offset+1
		}
	}
	return events, nil
}

// A Validation is what `evctl validate` reports about a topic.
type Validation struct {
	Events   int
	Findings []struct{ Rule, Message string }
}

// Validate runs `evctl validate` on a topic, with the schemas of the service that writes it.
func (s *System) Validate(ctx context.Context, service, topic string) (Validation, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, filepath.Join(s.options.Bin, "evctl"), "validate", "kafka://"+s.Brokers+"/"+topic, "--format", "json", "--fail-on", "never")
	cmd.Dir, cmd.Stderr = filepath.Join(s.options.Examples, service), &stderr
	cmd.Env = []string{"XDG_CACHE_HOME=" + s.dir} // without the user's EVCTL_KAFKA_ settings
	out, err := cmd.Output()
	var report struct {
		Validation
		Families []struct{ Counts struct{ Events int } }
	}
	if err == nil {
		err = json.Unmarshal(out, &report)
	}
	if err != nil {
		return Validation{}, fmt.Errorf("evctl validate %s: %w\n%s", topic, err, &stderr)
	}
	for _, family := range report.Families {
		report.Events += family.Counts.Events
	}
	return report.Validation, nil
}
