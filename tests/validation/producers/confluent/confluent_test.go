//go:build cgo

package confluent

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde"
	"github.com/confluentinc/confluent-kafka-go/v2/schemaregistry/serde/jsonschema"
	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/tests/schemas/server/servertest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const topic = "orders"

// The serializer derives its schema from this type, and does not check the minimum.
type orderPaid struct {
	Cents int `json:"cents" jsonschema:"minimum=1"`
}

func TestRecipe(t *testing.T) {
	for _, variable := range os.Environ() { // the recipe reads the registry's settings from these
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "EVCTL_REGISTRY_") {
			t.Setenv(name, "")
		}
	}
	evctl := evctltest.Path(t)
	for name, form := range map[string]serde.SchemaIDSerializerFunc{"prefix": serde.PrefixSchemaIDSerializer, "header": serde.HeaderSchemaIDSerializer} {
		t.Run("observe/"+name, func(t *testing.T) { newService(t, evctl, envelope.Observe, form).testObserve() })
		t.Run("enforce/"+name, func(t *testing.T) { newService(t, evctl, envelope.Enforce, form).testEnforce() })
	}
}

func (s *service) testObserve() {
	// No record waits for the new id, so the bundled version validates the first one.
	s.wantSent(s.order(5))
	s.wantCount("valid", 1)
	s.wantSent(s.order(0))
	s.wantSent(tombstone())
	s.wantCount("observed", 1)
	s.wantTopic()
}

func (s *service) testEnforce() {
	s.wantSent(s.order(5))
	err := produce(s.validator, s.producer, s.order(0), nil)
	if _, ok := errors.AsType[*envelope.InvalidError](err); !ok {
		s.Errorf("got %v, want an InvalidError", err)
	}
	s.wantSent(tombstone())
	s.wantCount("valid", 2)
	s.wantCount("refused", 1)
	s.wantTopic()
}

// A service is a producer on librdkafka's mock cluster. Its registry is empty when the validator
// starts, and the serializer registers the schema with the first record.
type service struct {
	*testing.T
	brokers    string
	producer   *kafka.Producer
	serializer *jsonschema.Serializer
	validator  *envelope.Validator
	metrics    *prometheus.Registry
	sent       []string
}

func newService(t *testing.T, evctl string, mode envelope.Mode, form serde.SchemaIDSerializerFunc) *service {
	cluster := must(kafka.NewMockCluster(1))
	t.Cleanup(cluster.Close)
	s := &service{T: t, brokers: cluster.BootstrapServers(), metrics: prometheus.NewRegistry()}
	s.check(cluster.CreateTopic(topic, 1, 1))
	s.producer = must(kafka.NewProducer(&kafka.ConfigMap{"bootstrap.servers": s.brokers}))
	t.Cleanup(s.producer.Close)

	url := servertest.Start(t, evctl, "--data", t.TempDir())
	s.validator = must(newRegistryValidator(t.Context(), bundle(), url, mode, s.metrics))
	client := must(schemaregistry.NewClient(schemaregistry.NewConfig(url)))
	s.serializer = must(jsonschema.NewSerializer(client, serde.ValueSerde, jsonschema.NewSerializerConfig()))
	s.serializer.SchemaIDSerializer = form
	return s
}

// bundle has no schema ids, since it is written before the serializer registers its schema.
func bundle() []byte {
	schemas := fstest.MapFS{"events/orders-value/1.json": {Data: []byte(`{"type":"object","properties":{"cents":{"type":"integer","minimum":1}}}`)}}
	topics := map[string]envelope.TopicOptions{topic: {Subject: "orders-value", Tombstones: true}, "*": {Unchecked: true}}
	return must(envelope.WriteBundle(schemas, envelope.Options{Topics: topics}))
}

func firstPartition() kafka.TopicPartition { return kafka.TopicPartition{Topic: new(topic)} }

func tombstone() *kafka.Message { return &kafka.Message{TopicPartition: firstPartition()} }

func (s *service) order(cents int) *kafka.Message {
	headers, value, err := s.serializer.SerializeWithHeaders(topic, &orderPaid{cents})
	s.check(err)
	return &kafka.Message{TopicPartition: firstPartition(), Headers: headers, Value: value}
}

func (s *service) wantSent(m *kafka.Message) {
	s.Helper()
	deliveries := make(chan kafka.Event, 1)
	s.check(produce(s.validator, s.producer, m, deliveries))
	delivered := (<-deliveries).(*kafka.Message)
	s.check(delivered.TopicPartition.Error)
	s.sent = append(s.sent, describe(m))
}

// wantTopic checks that the topic holds the sent records and no others.
func (s *service) wantTopic() {
	consumer := must(kafka.NewConsumer(&kafka.ConfigMap{"bootstrap.servers": s.brokers, "group.id": "test", "enable.auto.commit": false}))
	defer consumer.Close()
	s.check(consumer.Assign([]kafka.TopicPartition{firstPartition()}))
	_, end, err := consumer.QueryWatermarkOffsets(topic, 0, 60_000)
	s.check(err)
	var got []string
	for range end {
		got = append(got, describe(must(consumer.ReadMessage(time.Minute))))
	}
	if diff := cmp.Diff(s.sent, got); diff != "" {
		s.Errorf("the topic (-want +got):\n%s", diff)
	}
}

func describe(m *kafka.Message) string {
	return fmt.Sprintf("headers %v, value %q, tombstone %t", m.Headers, m.Value, m.Value == nil)
}

// count returns evctl_events_total for the topic's subject and a result.
func (s *service) count(result string) float64 {
	for _, family := range must(s.metrics.Gather()) {
		if family.GetName() != "evctl_events_total" {
			continue
		}
		for _, m := range family.Metric {
			if m.Label[0].GetValue() == topic+"-value" && m.Label[1].GetValue() == result {
				return m.Counter.GetValue()
			}
		}
	}
	return 0
}

func (s *service) wantCount(result string, want float64) {
	s.Helper()
	if got := s.count(result); got != want {
		s.Errorf("%v events are counted as %s, want %v", got, result, want)
	}
}

func (s *service) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
