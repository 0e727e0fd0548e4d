// Package meter counts for the library's metrics, in a bounded number of series.
package meter

import (
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/pavedroad"
)

const (
	maxSeries     = 1000
	maxLabelBytes = 200
	// other is every label of the series that takes what exceeds maxSeries.
	other = "other"
)

// A key holds the values of up to three labels.
type key [3]string

// A Counter is ready to use as its zero value, also concurrently.
type Counter struct {
	mu     sync.Mutex
	values map[key]int64
}

// Add adds n to the series with some label values. With 0 it only creates the series.
func (c *Counter) Add(n int64, labels ...string) {
	var k key
	for i, label := range labels {
		k[i] = strings.ToValidUTF8(label[:min(len(label), maxLabelBytes)], "?")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.values == nil {
		c.values = map[key]int64{}
	}
	if _, known := c.values[k]; !known && len(c.values) >= maxSeries {
		for i := range labels {
			k[i] = other
		}
	}
	c.values[k] += n
}

// Total is the sum of all series.
func (c *Counter) Total() (total int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range c.values {
		total += n
	}
	return total
}

// Metric returns the series in order. Before the first count there is one with empty labels,
// so that the metric is known.
func (c *Counter) Metric(name, help string, labels ...string) pavedroad.Metric {
	c.mu.Lock()
	defer c.mu.Unlock()
	keys := slices.SortedFunc(maps.Keys(c.values), func(a, b key) int { return slices.Compare(a[:], b[:]) })
	if len(keys) == 0 {
		keys = []key{{}}
	}
	m := pavedroad.Metric{Name: name, Help: help, Labels: labels}
	for _, k := range keys {
		m.Series = append(m.Series, pavedroad.Series{Labels: k[:len(labels)], Value: float64(c.values[k])})
	}
	return m
}

// A Histogram has no labels. It is safe for concurrent use.
type Histogram struct {
	mu      sync.Mutex
	sum     float64
	bounds  []float64
	buckets []uint64
}

// NewHistogram takes the upper bounds of the buckets, in increasing order and without +Inf.
func NewHistogram(bounds ...float64) *Histogram {
	return &Histogram{bounds: append(bounds, math.Inf(1)), buckets: make([]uint64, len(bounds)+1)}
}

// Observe counts one value.
func (h *Histogram) Observe(value float64) {
	at, _ := slices.BinarySearch(h.bounds, value)
	h.mu.Lock()
	defer h.mu.Unlock()
	h.sum += value
	h.buckets[at]++
}

// Metric returns the current state.
func (h *Histogram) Metric(name, help string) pavedroad.Metric {
	h.mu.Lock()
	defer h.mu.Unlock()
	series, count := pavedroad.Series{Value: h.sum, Buckets: map[float64]uint64{}}, uint64(0)
	for i, bound := range h.bounds {
		count += h.buckets[i]
		series.Buckets[bound] = count
	}
	return pavedroad.Metric{Name: name, Help: help, Kind: pavedroad.Histogram, Series: []pavedroad.Series{series}}
}

// Gauge returns a metric with one value.
func Gauge(name, help string, value float64) pavedroad.Metric {
	return pavedroad.Metric{Name: name, Help: help, Kind: pavedroad.Gauge, Series: []pavedroad.Series{{Value: value}}}
}
