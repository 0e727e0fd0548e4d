package inbox_test

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evctl/evctl/pavedroad/franz"
)

// fetchFailures counts the log lines about a failed fetch.
type fetchFailures struct{ atomic.Int64 }

func (f *fetchFailures) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "fetch failed") {
		f.Add(1)
	}
	return len(line), nil
}

// refusalOf returns the answer that refuses partition 0, or nil if the request does not ask for it.
func refusalOf(request *kmsg.FetchRequest) kmsg.Response {
	refused := kmsg.NewFetchResponseTopicPartition()
	refused.ErrorCode = kerr.TopicAuthorizationFailed.Code
	for _, t := range request.Topics {
		for _, p := range t.Partitions {
			if p.Partition == refused.Partition {
				response := request.ResponseKind().(*kmsg.FetchResponse)
				response.Topics = []kmsg.FetchResponseTopic{{Topic: t.Topic, TopicID: t.TopicID, Partitions: []kmsg.FetchResponseTopicPartition{refused}}}
				return response
			}
		}
	}
	return nil
}

func TestARefusedFetchBacksOff(t *testing.T) {
	t.Parallel()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, topic))
	must(t, err)
	t.Cleanup(cluster.Close)
	producer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(t, err)
	defer producer.Close()
	produce := func(partition int32, value string) {
		must(t, producer.ProduceSync(t.Context(), &kgo.Record{Topic: topic, Partition: partition, Value: []byte(value)}).FirstErr())
	}
	produce(0, "refused")

	var granted atomic.Bool
	refusals := make(chan time.Time, 7)
	cluster.ControlKey(int16(kmsg.Fetch), func(request kmsg.Request) (kmsg.Response, error, bool) {
		cluster.KeepControl()
		refusal := refusalOf(request.(*kmsg.FetchRequest))
		if refusal == nil || granted.Load() {
			return nil, nil, false
		}
		select {
		case refusals <- time.Now():
		default:
		}
		return refusal, nil, true
	})

	logged, handled := new(fetchFailures), make(chan string, 2)
	options := franz.ConsumeOptions{Brokers: cluster.ListenAddrs(), Group: "billing", Topics: []string{topic},
		Client: []kgo.Opt{kgo.DisableFetchSessions(), kgo.FetchMaxWait(10 * time.Millisecond)}, Logger: slog.New(slog.NewTextHandler(logged, nil))}
	startConsumer(t, options, func(_ context.Context, value []byte) error {
		handled <- string(value)
		return nil
	})

	// A pause may come too late for one fetch, so seven span three pauses. A slow machine only adds to them.
	first := <-refusals
	var last time.Time
	for range cap(refusals) - 1 {
		last = <-refusals
	}
	if span := last.Sub(first); span < 700*time.Millisecond {
		t.Fatalf("%d refused fetches within %s, and %d lines", cap(refusals), span, logged.Load())
	}
	if lines := logged.Load(); lines == 0 || lines > 1+int64(time.Since(first)/(30*time.Second)) {
		t.Errorf("%d lines in %s", lines, time.Since(first))
	}

	produce(1, "healthy")
	if got := <-handled; got != "healthy" {
		t.Errorf("got %s during the refusal", got)
	}
	granted.Store(true)
	if got := <-handled; got != "refused" {
		t.Errorf("got %s after the refusal", got)
	}
}
