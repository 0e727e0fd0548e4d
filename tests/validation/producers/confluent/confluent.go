//go:build cgo

package confluent

import (
	"context"
	"os"

	"github.com/confluentinc/confluent-kafka-go/v2/kafka"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/prommetrics"
	"github.com/evctl/evctl/registry/confluent"
)

func newRegistryValidator(ctx context.Context, bundle []byte, url string, mode envelope.Mode, registerer prometheus.Registerer) (*envelope.Validator, error) {
	files, err := envelope.FromBundle(bundle)
	if err != nil {
		return nil, err
	}
	registry, err := confluent.Open(confluent.Config{URLs: []string{url}, Name: "events"}.Environment(os.Getenv))
	if err != nil {
		return nil, err
	}
	metrics, err := prommetrics.New(registerer)
	if err != nil {
		return nil, err
	}
	schemas := files.WithRegistry(registry)
	options := schemas.Options()
	options.Mode, options.RequireAll = mode, true
	options.Observer, options.LoadObserver = metrics.Observe, metrics.ObserveLoad
	return envelope.NewValidator(ctx, schemas, options)
}

func produce(v *envelope.Validator, p *kafka.Producer, m *kafka.Message, deliveries chan kafka.Event) error {
	var headers []envelope.Header
	for _, h := range m.Headers {
		headers = append(headers, envelope.Header(h))
	}
	if err := v.ValidateKafkaRecord(envelope.Writer(), *m.TopicPartition.Topic, m.Key, headers, m.Value); err != nil {
		return err
	}
	return p.Produce(m, deliveries)
}
