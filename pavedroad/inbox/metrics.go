package inbox

import (
	"context"
	"math"

	"github.com/evctl/evctl/pavedroad"
)

// The results of inbox_events_total, besides the status with which a record is stored.
const (
	resultApplied     = "applied"
	resultDuplicate   = "duplicate"
	resultFailed      = "failed" // an attempt after which the event is retried
	resultQuarantined = "quarantined"
)

// Collect implements [pavedroad.Source]. The gauges come from the database, and are +Inf if it does not answer.
//
// Each metric has the label consumer:
//
//   - inbox_events_total{result}: applied, duplicate, failed (an attempt), quarantined (a stub), or the
//     status with which a record was stored.
//   - inbox_retrying_aggregates: aggregates whose first event is retried later.
//   - inbox_dead_letters{status}: records with any other status.
func (c *Consumer[Tx]) Collect(ctx context.Context) []pavedroad.Metric {
	counts, err := c.Count(ctx)
	gauge := func(status Status, labels ...string) pavedroad.Series {
		if err != nil {
			return pavedroad.Series{Labels: labels, Value: math.Inf(1)}
		}
		return pavedroad.Series{Labels: labels, Value: float64(counts[status])}
	}
	letters := pavedroad.Metric{Name: "inbox_dead_letters", Help: "Records that wait in the inbox, by status.", Kind: pavedroad.Gauge, Labels: []string{"consumer", "status"}}
	for _, status := range []Status{Dead, Gap, Parked, Stale, Malformed, Forked} {
		letters.Series = append(letters.Series, gauge(status, c.options.Name, string(status)))
	}
	return []pavedroad.Metric{
		c.results.Metric("inbox_events_total", "Events by result: applied, duplicate, failed, quarantined, or the status of a dead letter.", "consumer", "result"),
		letters,
		{Name: "inbox_retrying_aggregates", Help: "Aggregates whose next event has failed and is retried.", Kind: pavedroad.Gauge,
			Labels: []string{"consumer"}, Series: []pavedroad.Series{gauge(Retrying, c.options.Name)}},
	}
}

// count adds a result once the step has committed.
func (s *step[Tx]) count(result string) {
	s.committed = append(s.committed, func() { s.results.Add(1, s.options.Name, result) })
}
