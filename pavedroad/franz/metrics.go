package franz

import (
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/pavedroad"
)

// lagTimeout leaves some of a scrape's time to other sources.
const lagTimeout = 2 * time.Second

// Metrics is a [pavedroad.Source] for the running consumers that have it in their [ConsumeOptions].
// The zero value is ready to use.
type Metrics struct {
	consumers sync.Map // from a *member to its *kgo.Client
}

// Collect implements [pavedroad.Source]. It asks the brokers for the lag, which is +Inf if they do not tell within 2 s.
//
// The gauges are:
//
//   - consumer_lag_records{group,topic}: offsets that the group has not committed. Every instance
//     reports the whole group, so aggregate with max. Transaction markers count, and a partition without
//     a commit counts from its start.
//   - consumer_delivery_age_seconds{group}: the age of this instance's oldest running call.
func (m *Metrics) Collect(ctx context.Context) []pavedroad.Metric {
	lag := pavedroad.Metric{Name: "consumer_lag_records", Help: "Offsets that the whole group has yet to commit.",
		Kind: pavedroad.Gauge, Labels: []string{"group", "topic"}}
	age := pavedroad.Metric{Name: "consumer_delivery_age_seconds", Help: "The age of the oldest running call of the handler.",
		Kind: pavedroad.Gauge, Labels: []string{"group"}}
	var lags []chan []pavedroad.Series
	for key, value := range m.consumers.Range {
		consumer, client := key.(*member), value.(*kgo.Client)
		var oldest time.Duration
		for _, p := range consumer.all() {
			oldest = max(oldest, p.delivery.Load().age())
		}
		age.Series = append(age.Series, pavedroad.Series{Labels: []string{groupOf(client)}, Value: oldest.Seconds()})
		series := make(chan []pavedroad.Series)
		go func() { series <- lagSeries(ctx, client) }()
		lags = append(lags, series)
	}
	for _, series := range lags {
		lag.Series = append(lag.Series, <-series...)
	}
	if len(age.Series) == 0 {
		return nil
	}
	return []pavedroad.Metric{lag, age}
}

func lagSeries(ctx context.Context, client *kgo.Client) (all []pavedroad.Series) {
	topics := client.GetConsumeTopics()
	if len(topics) == 0 {
		topics = []string{""} // no topic matches a pattern
	}
	slices.Sort(topics)
	lag, err := lagWithin(ctx, client, lagTimeout)
	for _, topic := range topics {
		series := pavedroad.Series{Labels: []string{groupOf(client), topic}, Value: float64(lag[topic])}
		if err != nil { // the monitor logs the cause
			series.Value = math.Inf(1)
		}
		all = append(all, series)
	}
	return all
}
