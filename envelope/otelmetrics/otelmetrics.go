// Package otelmetrics exports event validation metrics to OpenTelemetry.
//
// Call [New] with a meter, and use the result's Observe method as
// envelope.Options.Observer, and ObserveLoad as LoadObserver. Attribute values are
// limited to registered event types, rule ids and results, so invalid events cannot
// create unbounded series.
package otelmetrics

import (
	"context"
	"errors"
	"sync"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"

	"github.com/evctl/evctl/envelope"
)

// Metrics holds these instruments:
//
//	evctl.events               events validated, by event_type and result: valid, unchecked, refused or observed (invalid, but not rejected)
//	evctl.events.invalid       invalid events, by event_type and the first rule violated
//	evctl.events.warnings      events that passed with a warning, by event_type and rule; see envelope.Warnings
//	evctl.validation.duration  histogram of the seconds taken to validate an event
//	evctl.schema.loads         attempts to load schemas, by result: ok, partial or failed
//	evctl.schema.problems      schemas that an attempt could not load, by subject, deleted versions included
//
// event_type is empty for a type that is not registered.
type Metrics struct {
	events  metric.Int64Counter
	invalid metric.Int64Counter
	warned  metric.Int64Counter
	seconds metric.Float64Histogram

	loads    metric.Int64Counter
	problems metric.Int64Counter

	mu  sync.RWMutex
	set map[label]metric.MeasurementOption // made once, for that costs more than to count
}

// A label tells series of an instrument apart.
type label struct{ subject, name, value string }

// New creates the instruments with the meter.
func New(meter metric.Meter) (*Metrics, error) {
	events, err1 := meter.Int64Counter("evctl.events", metric.WithUnit("{event}"),
		metric.WithDescription("Events validated, by result."))
	invalid, err2 := meter.Int64Counter("evctl.events.invalid", metric.WithUnit("{event}"),
		metric.WithDescription("Invalid events, by the first rule violated."))
	seconds, err3 := meter.Float64Histogram("evctl.validation.duration", metric.WithUnit("s"),
		metric.WithDescription("Time taken to validate an event."),
		metric.WithExplicitBucketBoundaries(250e-9, 1e-6, 4e-6, 16e-6, 64e-6, 256e-6, 1e-3, 4e-3))
	loads, err4 := meter.Int64Counter("evctl.schema.loads", metric.WithUnit("{load}"),
		metric.WithDescription("Attempts to load schemas, by result."))
	problems, err5 := meter.Int64Counter("evctl.schema.problems", metric.WithUnit("{schema}"),
		metric.WithDescription("Schemas that an attempt could not load, by subject."))
	warned, err6 := meter.Int64Counter("evctl.events.warnings", metric.WithUnit("{event}"),
		metric.WithDescription("Events that passed with a warning, by rule."))
	if err := errors.Join(err1, err2, err3, err4, err5, err6); err != nil {
		return nil, err
	}
	return &Metrics{events: events, invalid: invalid, warned: warned, seconds: seconds, loads: loads, problems: problems, set: map[label]metric.MeasurementOption{}}, nil
}

// Observe records one event. Use it as envelope.Options.Observer.
func (m *Metrics) Observe(j envelope.Judgement) {
	ctx := context.Background()
	m.events.Add(ctx, 1, m.attributes(label{j.Subject, "result", j.Result()}))
	if rule := j.Rule(); rule != "" {
		m.invalid.Add(ctx, 1, m.attributes(label{j.Subject, "rule", rule}))
	}
	for rule := range j.Warnings.Rules() {
		m.warned.Add(ctx, 1, m.attributes(label{j.Subject, "rule", rule}))
	}
	m.seconds.Record(ctx, j.Elapsed.Seconds())
}

// ObserveLoad records one attempt to load schemas. Use it as envelope.Options.LoadObserver.
func (m *Metrics) ObserveLoad(r envelope.LoadReport) {
	ctx := context.Background()
	m.loads.Add(ctx, 1, metric.WithAttributes(attribute.String("result", r.Result())))
	for _, p := range r.Problems {
		m.problems.Add(ctx, 1, metric.WithAttributes(attribute.String("subject", p.Ref.Subject)))
	}
}

func (m *Metrics) attributes(l label) metric.MeasurementOption {
	m.mu.RLock()
	set, ok := m.set[l]
	m.mu.RUnlock()
	if ok {
		return set
	}
	set = metric.WithAttributeSet(attribute.NewSet(attribute.String("event_type", l.subject), attribute.String(l.name, l.value)))
	m.mu.Lock()
	defer m.mu.Unlock()
	m.set[l] = set
	return set
}
