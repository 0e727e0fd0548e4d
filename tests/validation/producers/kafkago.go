package producers

import (
	"cmp"
	"context"

	"github.com/segmentio/kafka-go"

	"github.com/evctl/evctl/envelope"
)

func writeMessages(ctx context.Context, v *envelope.Validator, w *kafka.Writer, messages ...kafka.Message) error {
	for _, m := range messages {
		var headers []envelope.Header
		for _, h := range m.Headers {
			headers = append(headers, envelope.Header(h))
		}
		if err := v.ValidateKafkaRecord(envelope.Writer(), cmp.Or(m.Topic, w.Topic), m.Key, headers, m.Value); err != nil {
			return err
		}
	}
	return w.WriteMessages(ctx, messages...)
}
