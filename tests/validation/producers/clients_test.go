package producers

import (
	"testing"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
)

// A sender sends a record through a recipe, and waits for the broker's answer.
type sender func(record) error

// A route says where records go. Either the client or each record names the topic.
type route struct{ broker, clientTopic, recordTopic string }

func openFranz(t *testing.T, v *envelope.Validator, to route) sender {
	client := must(newClient(v, kgo.SeedBrokers(to.broker), kgo.DefaultProduceTopic(to.clientTopic)))
	t.Cleanup(client.Close)
	return func(r record) error {
		m := &kgo.Record{Topic: to.recordTopic, Key: []byte(r.Key), Value: r.Value, Headers: r.Headers}
		return client.ProduceSync(t.Context(), m).FirstErr()
	}
}

func openSaramaSync(t *testing.T, v *envelope.Validator, to route) sender {
	producer := must(sarama.NewSyncProducer([]string{to.broker}, nil))
	t.Cleanup(func() { producer.Close() })
	return func(r record) error {
		_, _, err := sendSync(v, producer, saramaMessage(to.recordTopic, r))
		return err
	}
}

func openSaramaAsync(t *testing.T, v *envelope.Validator, to route) sender {
	config := sarama.NewConfig()
	config.Producer.Return.Successes = true
	producer := must(sarama.NewAsyncProducer([]string{to.broker}, config))
	t.Cleanup(func() { producer.Close() })
	return func(r record) error {
		if err := sendAsync(v, producer, saramaMessage(to.recordTopic, r)); err != nil {
			return err
		}
		select {
		case <-producer.Successes():
			return nil
		case err := <-producer.Errors():
			return err
		}
	}
}

func saramaMessage(topic string, r record) *sarama.ProducerMessage {
	m := &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(r.Key)}
	if r.Value != nil {
		m.Value = sarama.ByteEncoder(r.Value)
	}
	for _, h := range r.Headers {
		m.Headers = append(m.Headers, sarama.RecordHeader{Key: []byte(h.Key), Value: h.Value})
	}
	return m
}

func openKafkaGo(t *testing.T, v *envelope.Validator, to route) sender {
	writer := newWriter(t, to)
	return func(r record) error {
		m := kafka.Message{Topic: to.recordTopic, Key: []byte(r.Key), Value: r.Value}
		for _, h := range r.Headers {
			m.Headers = append(m.Headers, kafka.Header(h))
		}
		return writeMessages(t.Context(), v, writer, m)
	}
}

func newWriter(t *testing.T, to route) *kafka.Writer {
	transport := &kafka.Transport{} // the default one outlives the broker
	t.Cleanup(transport.CloseIdleConnections)
	writer := &kafka.Writer{Addr: kafka.TCP(to.broker), Topic: to.clientTopic, Transport: transport, BatchSize: 1, RequiredAcks: kafka.RequireAll}
	t.Cleanup(func() { writer.Close() })
	return writer
}
