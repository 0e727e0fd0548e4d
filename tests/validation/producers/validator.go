// Package producers holds the recipes of docs/reference/kafka-clients.md that need no cgo. It is a
// module of its own, so that no other module requires these Kafka clients.
package producers

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/prommetrics"
)

func newValidator(ctx context.Context, bundle []byte, mode envelope.Mode, registerer prometheus.Registerer) (*envelope.Validator, error) {
	schemas, err := envelope.FromBundle(bundle)
	if err != nil {
		return nil, err
	}
	metrics, err := prommetrics.New(registerer)
	if err != nil {
		return nil, err
	}
	options := schemas.Options() // from evctl.yaml
	options.Mode = mode
	options.RequireAll = true // a misspelt subject fails here, and not at each send
	options.Observer, options.LoadObserver = metrics.Observe, metrics.ObserveLoad
	return envelope.NewValidator(ctx, schemas, options)
}
