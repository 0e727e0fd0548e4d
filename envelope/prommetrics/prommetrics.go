// Package prommetrics exports event validation metrics to Prometheus.
//
// Call [New], and use the result's Observe method as envelope.Options.Observer, and
// ObserveLoad as LoadObserver. Label values are limited to registered event types,
// rule ids and results, so invalid events cannot create unbounded series.
package prommetrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/envelope"
)

// Metrics holds these collectors:
//
//	evctl_events_total{event_type,result}        events validated; result is valid, unchecked, refused or observed (invalid, but not rejected)
//	evctl_invalid_events_total{event_type,rule}  invalid events, by the first rule violated
//	evctl_warnings_total{event_type,rule}        events that passed with a warning; see envelope.Warnings
//	evctl_validation_seconds                     histogram of the time taken to validate an event
//	evctl_schema_loads_total{result}             attempts to load schemas; result is ok, partial or failed
//	evctl_schema_problems_total{subject}         schemas that an attempt could not load, deleted versions included
//
// event_type is empty for a type that is not registered.
type Metrics struct {
	events  *prometheus.CounterVec
	invalid *prometheus.CounterVec
	warned  *prometheus.CounterVec
	seconds prometheus.Histogram

	loads    *prometheus.CounterVec
	problems *prometheus.CounterVec
}

// New registers the metrics. It fails if they are already registered, so share one
// Metrics among all validators of a process.
func New(registerer prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{
		events: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "evctl_events_total", Help: "Events validated, by result.",
		}, []string{"event_type", "result"}),
		invalid: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "evctl_invalid_events_total", Help: "Invalid events, by the first rule violated.",
		}, []string{"event_type", "rule"}),
		warned: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "evctl_warnings_total", Help: "Events that passed with a warning, by rule.",
		}, []string{"event_type", "rule"}),
		seconds: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "evctl_validation_seconds", Help: "Time taken to validate an event.",
			Buckets: prometheus.ExponentialBuckets(250e-9, 4, 8), // to 4 ms
		}),
		loads: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "evctl_schema_loads_total", Help: "Attempts to load schemas, by result.",
		}, []string{"result"}),
		problems: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "evctl_schema_problems_total", Help: "Schemas that an attempt could not load, by subject.",
		}, []string{"subject"}),
	}
	for _, c := range []prometheus.Collector{m.events, m.invalid, m.warned, m.seconds, m.loads, m.problems} {
		if err := registerer.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

// Observe records one event. Use it as envelope.Options.Observer.
func (m *Metrics) Observe(j envelope.Judgement) {
	m.events.WithLabelValues(j.Subject, j.Result()).Inc()
	if rule := j.Rule(); rule != "" {
		m.invalid.WithLabelValues(j.Subject, rule).Inc()
	}
	for rule := range j.Warnings.Rules() {
		m.warned.WithLabelValues(j.Subject, rule).Inc()
	}
	m.seconds.Observe(j.Elapsed.Seconds())
}

// ObserveLoad records one attempt to load schemas. Use it as envelope.Options.LoadObserver.
func (m *Metrics) ObserveLoad(r envelope.LoadReport) {
	m.loads.WithLabelValues(r.Result()).Inc()
	for _, p := range r.Problems {
		m.problems.WithLabelValues(p.Ref.Subject).Inc()
	}
}
