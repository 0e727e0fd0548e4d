package producers

import (
	"github.com/IBM/sarama"

	"github.com/evctl/evctl/envelope"
)

func validate(v *envelope.Validator, m *sarama.ProducerMessage) (err error) {
	var key, value []byte // a nil value is a tombstone
	if m.Key != nil {
		if key, err = m.Key.Encode(); err != nil {
			return err
		}
	}
	if m.Value != nil {
		if value, err = m.Value.Encode(); err != nil {
			return err
		}
	}
	var headers []envelope.Header
	for _, h := range m.Headers {
		headers = append(headers, envelope.Header{Key: string(h.Key), Value: h.Value})
	}
	return v.ValidateKafkaRecord(envelope.Writer(), m.Topic, key, headers, value)
}

func sendSync(v *envelope.Validator, p sarama.SyncProducer, m *sarama.ProducerMessage) (partition int32, offset int64, err error) {
	if err := validate(v, m); err != nil {
		return -1, -1, err
	}
	return p.SendMessage(m)
}

func sendAsync(v *envelope.Validator, p sarama.AsyncProducer, m *sarama.ProducerMessage) error {
	if err := validate(v, m); err != nil {
		return err
	}
	p.Input() <- m
	return nil
}
