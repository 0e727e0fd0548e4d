// Package pavedroadprom exports the library's metrics to Prometheus:
//
//	prometheus.MustRegister(pavedroadprom.NewCollector(middleware, box, relay, consumer))
//
// It is a package of its own so that other services do not link the Prometheus client.
package pavedroadprom

import (
	"context"
	"maps"
	"math"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/pavedroad"
)

// timeout bounds the queries of one scrape, well below Prometheus's default of 10 seconds.
const timeout = 3 * time.Second

// NewCollector returns the metrics of some sources. Equal series of several sources, such as
// two middlewares, are joined: counters and histograms by their sum, gauges by their maximum.
func NewCollector(sources ...pavedroad.Source) prometheus.Collector { return collector(sources) }

type collector []pavedroad.Source

// Describe announces nothing, so that registering makes no query.
func (collector) Describe(chan<- *prometheus.Desc) {}

type series struct {
	pavedroad.Series
	of pavedroad.Metric
}

func (c collector) Collect(out chan<- prometheus.Metric) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	joined := map[string]series{}
	for _, source := range c {
		for _, m := range source.Collect(ctx) {
			for _, s := range m.Series {
				id := m.Name + "\xff" + strings.Join(s.Labels, "\xff")
				if was, known := joined[id]; known {
					s = join(m.Kind, was.Series, s)
				}
				joined[id] = series{s, m}
			}
		}
	}
	for _, s := range joined {
		out <- s.metric()
	}
}

func join(kind pavedroad.Kind, a, b pavedroad.Series) pavedroad.Series {
	if kind == pavedroad.Gauge {
		a.Value = max(a.Value, b.Value)
		return a
	}
	a.Value, a.Buckets = a.Value+b.Value, maps.Clone(a.Buckets)
	for bound, count := range b.Buckets {
		a.Buckets[bound] += count
	}
	return a
}

func (s series) metric() prometheus.Metric {
	var m prometheus.Metric
	var err error
	desc := prometheus.NewDesc(s.of.Name, s.of.Help, s.of.Labels, nil)
	switch s.of.Kind {
	case pavedroad.Histogram:
		finite := maps.Clone(s.Buckets)
		delete(finite, math.Inf(1))
		m, err = prometheus.NewConstHistogram(desc, s.Buckets[math.Inf(1)], s.Value, finite, s.Labels...)
	case pavedroad.Gauge:
		m, err = prometheus.NewConstMetric(desc, prometheus.GaugeValue, s.Value, s.Labels...)
	default:
		m, err = prometheus.NewConstMetric(desc, prometheus.CounterValue, s.Value, s.Labels...)
	}
	if err != nil {
		return prometheus.NewInvalidMetric(desc, err)
	}
	return m
}
