package producers

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const repository = "testdata/repository.txtar"

type record struct {
	Key     string
	Value   []byte
	Headers []kgo.RecordHeader
}

// A sample is a record with its verdict, and the event type in its metric.
type sample struct {
	record
	valid     bool
	eventType string
}

// samples returns the records for each topic.
func samples() map[string][]sample {
	good, bad := []byte(`{"cents":5}`), []byte(`{"cents":0}`)
	event := func(payload []byte) []byte {
		return []byte(`{"event_id":"019b76da-a800-7000-8000-000000000001","event_type":"order.paid","schema_version":1,` +
			`"aggregate_type":"order","aggregate_id":"o_1","aggregate_version":1,"occurred_at":"2026-01-01T00:00:00.000Z",` +
			`"producer":"shop","correlation_id":"c_1","payload":` + string(payload) + `}`)
	}
	cloudEvent := []kgo.RecordHeader{
		{Key: "ce_specversion", Value: []byte("1.0")}, {Key: "ce_id", Value: []byte("1")}, {Key: "ce_source", Value: []byte("/shop")},
		{Key: "ce_type", Value: []byte("order.paid")}, {Key: "content-type", Value: []byte("application/json")},
	}
	return map[string][]sample{
		"orders": {
			{record{"good payload", good, nil}, true, "order.paid"},
			{record{"bad payload", bad, nil}, false, "order.paid"},
			{record{"tombstone", nil, nil}, true, "order.paid"},
			{record{"empty value", []byte{}, nil}, false, "order.paid"},
		},
		"audit": {
			{record{"bad event", event(bad), nil}, false, "order.paid"},
			{record{"no envelope", bad, nil}, true, ""},
			{record{"tombstone", nil, nil}, true, ""},
		},
		"events": {
			{record{"good event", event(good), nil}, true, "order.paid"},
			{record{"bad event", event(bad), nil}, false, "order.paid"},
			{record{"good CloudEvent", good, cloudEvent}, true, "order.paid"},
			{record{"bad CloudEvent", bad, cloudEvent}, false, "order.paid"},
			{record{"no envelope", good, nil}, false, ""},
			{record{"tombstone", nil, nil}, false, ""},
		},
	}
}

type recipe struct {
	name         string
	open         func(*testing.T, *envelope.Validator, route) sender
	defaultTopic bool
}

func TestRecipes(t *testing.T) {
	bundle := makeBundle(t)
	for _, r := range []recipe{
		{"franz-go", openFranz, false},
		{"franz-go with a default topic", openFranz, true},
		{"sarama sync", openSaramaSync, false},
		{"sarama async", openSaramaAsync, false},
		{"kafka-go", openKafkaGo, false},
		{"kafka-go with a default topic", openKafkaGo, true},
	} {
		for topic := range samples() {
			t.Run(r.name+"/observe/"+topic, func(t *testing.T) { r.test(t, bundle, envelope.Observe, topic) })
			t.Run(r.name+"/enforce/"+topic, func(t *testing.T) { r.test(t, bundle, envelope.Enforce, topic) })
		}
	}
	t.Run("kafka-go refuses a whole batch", func(t *testing.T) { testBatch(t, bundle) })
}

// test sends a topic's samples, and checks the errors, the topic and the metrics.
func (r recipe) test(t *testing.T, bundle []byte, mode envelope.Mode, topic string) {
	to := route{broker: startBroker(t, topic), recordTopic: topic}
	if r.defaultTopic {
		to.clientTopic, to.recordTopic = topic, ""
	}
	metrics := prometheus.NewRegistry()
	send := r.open(t, must(newValidator(t.Context(), bundle, mode, metrics)), to)

	var sent []record
	counts := map[string]float64{}
	for _, s := range samples()[topic] {
		result := s.result(mode)
		counts[s.eventType+" "+result]++
		err := send(s.record)
		if result == "refused" {
			wantRefusal(t, s.Key, err)
			continue
		}
		if err != nil {
			t.Errorf("%s: %v", s.Key, err)
		}
		sent = append(sent, s.record)
	}
	if diff := cmp.Diff(sent, readTopic(t, to.broker, topic)); diff != "" {
		t.Errorf("the topic (-want +got):\n%s", diff)
	}
	if diff := cmp.Diff(counts, eventCounts(metrics)); diff != "" {
		t.Errorf("evctl_events_total (-want +got):\n%s", diff)
	}
}

func (s sample) result(mode envelope.Mode) string {
	switch {
	case s.valid && s.eventType == "":
		return "unchecked"
	case s.valid:
		return "valid"
	case mode == envelope.Observe:
		return "observed"
	}
	return "refused"
}

func testBatch(t *testing.T, bundle []byte) {
	to := route{broker: startBroker(t, "orders"), clientTopic: "orders"}
	v := must(newValidator(t.Context(), bundle, envelope.Enforce, prometheus.NewRegistry()))
	good, bad := kafka.Message{Value: []byte(`{"cents":5}`)}, kafka.Message{Value: []byte(`{}`)}
	wantRefusal(t, "the batch", writeMessages(t.Context(), v, newWriter(t, to), good, bad))
	if got := readTopic(t, to.broker, "orders"); len(got) > 0 {
		t.Errorf("the topic has %q, want no record", got)
	}
}

func wantRefusal(t *testing.T, what string, err error) {
	t.Helper()
	if _, ok := errors.AsType[*envelope.InvalidError](err); !ok {
		t.Errorf("%s: got %v, want an InvalidError", what, err)
	}
}

func makeBundle(t *testing.T) []byte {
	dir := t.TempDir()
	if err := os.CopyFS(dir, must(txtar.FS(must(txtar.ParseFile(repository))))); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command(evctltest.Path(t), "-C", dir, "bundle", "-o", "contracts.zip").CombinedOutput()
	if err != nil {
		t.Fatalf("evctl bundle: %v\n%s", err, out)
	}
	return must(os.ReadFile(filepath.Join(dir, "contracts.zip")))
}

func startBroker(t *testing.T, topic string) (address string) {
	cluster := must(kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, topic)))
	t.Cleanup(cluster.Close)
	return cluster.ListenAddrs()[0]
}

// readTopic appends a marker to the topic, and returns the records before the marker.
func readTopic(t *testing.T, broker, topic string) (records []record) {
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	client := must(kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic)))
	defer client.Close()
	marker := must(client.ProduceSync(ctx, &kgo.Record{Topic: topic}).First())
	for {
		fetches := client.PollFetches(ctx)
		for _, r := range must(fetches.Records(), fetches.Err()) {
			if r.Offset == marker.Offset {
				return records
			}
			records = append(records, record{string(r.Key), r.Value, append([]kgo.RecordHeader(nil), r.Headers...)})
		}
	}
}

// eventCounts returns evctl_events_total by "EVENT_TYPE RESULT".
func eventCounts(metrics prometheus.Gatherer) map[string]float64 {
	counts := map[string]float64{}
	for _, family := range must(metrics.Gather()) {
		if family.GetName() != "evctl_events_total" {
			continue
		}
		for _, m := range family.Metric {
			counts[m.Label[0].GetValue()+" "+m.Label[1].GetValue()] = m.Counter.GetValue()
		}
	}
	return counts
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
