package released

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/internal/kafka"
)

// The topics of the stored archives and replays.
const (
	sourceTopic    = "parcels"
	sourceTopicID  = "cGFyY2Vscy10b3BpYy1pZA=="
	targetTopic    = "replay.parcels"
	partitionCount = 3
)

// A record is the stored form of a Kafka record.
type record struct {
	Partition  int32
	Time       time.Time `json:",omitzero"`
	Key, Value []byte
	Headers    []kgo.RecordHeader
}

func readRecords(t *testing.T, file string) (records []record) {
	for _, line := range readLines(file) {
		var r record
		check(t, json.Unmarshal([]byte(line), &r))
		records = append(records, r)
	}
	return records
}

// A cluster is an in-process Kafka with the source topic and the target topic.
type cluster struct {
	*testing.T
	address  string
	producer *kgo.Client
	client   *kafka.Client
}

// newCluster gives the source topic an id, since archives and checkpoints record that id.
// Kfake takes an id only from its data directory.
func newCluster(t *testing.T, topicID string) *cluster {
	data := t.TempDir()
	must(kfake.NewCluster(kfake.NumBrokers(1), kfake.DataDir(data), kfake.SeedTopics(partitionCount, sourceTopic))).Close()
	file := filepath.Join(data, "topics.json")
	topics := regexp.MustCompile(`"id": *"[^"]*"`).ReplaceAll(must(os.ReadFile(file)), []byte(`"id":"`+topicID+`"`))
	check(t, os.WriteFile(file, topics, 0o644))
	fake := must(kfake.NewCluster(kfake.NumBrokers(1), kfake.DataDir(data)))
	t.Cleanup(fake.Close)

	c := &cluster{T: t, address: fake.ListenAddrs()[0]}
	c.producer = must(kgo.NewClient(kgo.SeedBrokers(c.address), kgo.RecordPartitioner(kgo.ManualPartitioner())))
	t.Cleanup(c.producer.Close)
	c.client = must(kafka.Dial([]string{c.address}, kafka.Settings{}, func(string) string { return "" }))
	t.Cleanup(c.client.Close)
	check(t, c.client.Create(t.Context(), targetTopic, partitionCount, kafka.DefaultMaxBytes))
	return c
}

func (c *cluster) produce(topic string, records []record) {
	for _, r := range records {
		sent := &kgo.Record{Topic: topic, Partition: r.Partition, Timestamp: r.Time, Key: r.Key, Value: r.Value, Headers: r.Headers}
		check(c.T, c.producer.ProduceSync(c.Context(), sent).FirstErr())
	}
}

// expireSource deletes all records of the source topic, as retention does.
func (c *cluster) expireSource() {
	topic := kmsg.DeleteRecordsRequestTopic{Topic: sourceTopic}
	for _, r := range c.ranges(sourceTopic) {
		topic.Partitions = append(topic.Partitions, kmsg.DeleteRecordsRequestTopicPartition{Partition: r.Partition, Offset: r.To})
	}
	must(c.producer.Request(c.Context(), &kmsg.DeleteRecordsRequest{Topics: []kmsg.DeleteRecordsRequestTopic{topic}}))
}

func (c *cluster) ranges(topic string) (ranges []kafka.Range) {
	_, held, err := c.client.Held(c.Context(), topic)
	check(c.T, err)
	for _, h := range held {
		ranges = append(ranges, h.Range)
	}
	return ranges
}

// readTarget returns the committed records of the target topic by partition, without their times.
func (c *cluster) readTarget() []record {
	partitions := make([][]record, partitionCount)
	check(c.T, c.client.Read(c.Context(), targetTopic, c.ranges(targetTopic), func(_ context.Context, reader *kafka.Reader) error {
		p := reader.Partition
		for {
			r, err := reader.Next()
			if err == io.EOF {
				return nil
			}
			if err != nil {
				return err
			}
			partitions[p] = append(partitions[p], record{Partition: p, Key: r.Key, Value: r.Value, Headers: r.Headers})
		}
	}))
	return slices.Concat(partitions...)
}
