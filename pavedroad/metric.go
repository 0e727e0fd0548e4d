package pavedroad

import "context"

// A Source has metrics. The middleware and its Transport, the outbox, the relay and a consumer
// are sources. Package pavedroadprom exports them to Prometheus.
type Source interface {
	// Collect returns the current values. It may query the database.
	Collect(ctx context.Context) []Metric
}

// A Kind says how the values of a metric change.
type Kind int

// The kinds.
const (
	Counter Kind = iota
	Gauge
	Histogram
)

// A Metric has one series for each combination of its labels, and at least one.
//
// A metric has at most 1,000 series. Further series are counted under the label value "other".
type Metric struct {
	Name, Help string
	Kind       Kind
	Labels     []string
	Series     []Series
}

// A Series is the value of a metric for one combination of labels.
type Series struct {
	Labels []string // the values, in the order of Metric.Labels
	Value  float64  // of a histogram, the sum
	// Buckets holds, for each upper bound of a histogram, the number of observations up to it.
	// The last bound is +Inf.
	Buckets map[float64]uint64
}
