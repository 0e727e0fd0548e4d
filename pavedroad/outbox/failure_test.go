package outbox_test

import (
	"context"
	"errors"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// fillSick stores aggregates one after the other, with ids that start with "sick".
func (f fixture[Tx]) fillSick(topic string, aggregates, versions int) {
	f.Helper()
	f.exec(`INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload)
		SELECT gen_random_uuid(), $1::text, 'order', 'sick ' || $1 || a, v, 'order.paid', json_build_object('aggregate_version', v)
		FROM generate_series(1, $2::int) a, generate_series(1, $3::int) v ORDER BY a, v`, topic, aggregates, versions)
}

// sickBroker fails the sick aggregates until it is repaired.
func (f fixture[Tx]) sickBroker() (b *broker, repaired *atomic.Bool) {
	repaired = new(atomic.Bool)
	return f.broker(func(key string, _ int64) error {
		if strings.HasPrefix(key, "sick") && !repaired.Load() {
			return errors.New("not enough replicas\x00")
		}
		return nil
	}), repaired
}

func (f fixture[Tx]) status() outbox.Status {
	f.Helper()
	s, err := f.box.Status(f.Context())
	must(f.T, err)
	return s
}

func (f fixture[Tx]) published() {
	f.Helper()
	f.await("all events", func() bool { return f.status() == outbox.Status{} })
}

func (f fixture[Tx]) sickAggregates() {
	f.fillSick("orders", 1200, 2)
	f.fillSick("audit", 2, 40)
	f.fill("healthy", 1, 3)
	b, repaired := f.sickBroker()
	relay := f.relay(b, outbox.RelayOptions{RetryInterval: time.Hour, Retries: pavedroad.RetryPolicy{MaxBackoff: time.Second}})
	f.start(relay)
	f.drained()
	b.want(3)
	if n := f.count(`outbox_retries WHERE last_error LIKE 'not enough%' AND attempts = 1`); n != 1202 {
		f.Errorf("%d aggregates have their error and one attempt, want 1202", n)
	}
	values := map[string]float64{}
	for _, m := range relay.Collect(f.Context()) {
		values[m.Name] = m.Series[0].Value
	}
	if values["outbox_retrying_aggregates"] != 1202 || values["outbox_dead_letters"] != 0 || values["outbox_published_total"] != 3 ||
		values["outbox_publish_errors_total"] < 4 || values["outbox_oldest_unpublished_age_seconds"] <= 0 {
		f.Errorf("the metrics are %v", values)
	}
	f.fill("sick audit1", 41, 42)
	repaired.Store(true)
	f.published()
	b.want(2400 + 82 + 3)

	ended, end := context.WithCancel(f.Context())
	if end(); !math.IsInf(f.box.Collect(ended)[0].Series[0].Value, 1) {
		f.Error("an unknown age is finite")
	}
}

// The publisher fails a whole call for one sick message, and only at the timeout.
func (f fixture[Tx]) hangingTopic() {
	f.fillSick("audit", 1500, 1)
	f.fill("healthy", 1, 2)
	b, repaired := f.sickBroker()
	var hung atomic.Int64
	f.start(f.relay(publisherFunc(func(ctx context.Context, messages []outbox.Message) []error {
		if !repaired.Load() && slices.ContainsFunc(messages, func(m outbox.Message) bool { return m.Topic == "audit" }) {
			<-ctx.Done()
			hung.Add(1)
			return slices.Repeat([]error{ctx.Err()}, len(messages))
		}
		return b.Publish(ctx, messages)
	}), outbox.RelayOptions{PublishTimeout: time.Second, Retries: pavedroad.RetryPolicy{MaxBackoff: time.Second}}))
	f.await("the healthy topic", func() bool { return f.count("outbox WHERE topic = 'orders'") == 0 })
	if n := hung.Load(); n > 2 {
		f.Errorf("the healthy topic waited for %d timeouts", n)
	}
	version := 2
	f.await("the sick topic to step aside", func() bool {
		version++
		f.fill("healthy", version, version)
		return f.count("outbox WHERE topic = 'audit'") == 0
	})
	repaired.Store(true)
	f.published()
	b.want(1500 + version)
}

func (f fixture[Tx]) lastAttempt() {
	f.fillSick("orders", 1, 2)
	b, repaired := f.sickBroker()
	relay := f.relay(b, outbox.RelayOptions{Sweep: 20 * time.Millisecond, RetryInterval: 50 * time.Millisecond,
		Retries: pavedroad.RetryPolicy{MaxAttempts: 3, MaxBackoff: 10 * time.Millisecond}})
	f.start(relay)
	version := 0
	f.await("the dead letter", func() bool {
		version++
		f.fill("healthy", version, version)
		return f.status().DeadLetters == 2
	})
	if s := f.status(); s.Retrying != 0 || f.count(`outbox_dead_letters WHERE reason LIKE 'attempt 3 %not enough%'`) != 1 {
		f.Errorf("got %+v, or no reason", s)
	}
	repaired.Store(true)
	f.published()
	b.want(2 + version)
	f.await("the end of the retries", func() bool { return f.count("outbox_retries") == 0 })
}

// The sick aggregates fill the relay's list.
func (f fixture[Tx]) notMigrated() {
	f.exec(`DROP TABLE outbox_retries; DROP TABLE outbox_event_ids`)
	f.fillSick("audit", 2, 25_000)
	f.commit(paid("healthy", 1))
	b, _ := f.sickBroker()
	relay := f.relay(b, outbox.RelayOptions{PublishTimeout: 2 * time.Second})
	f.start(relay)
	f.await("the healthy event", func() bool { return f.count("outbox") == 50_000 })
	if err := relay.Retry(f.Context()); err != nil || f.count("outbox_dead_letters") > 0 || f.status().Retrying > 0 {
		f.Errorf("an aggregate has stepped aside: %v", err)
	}
	b.want(1)
}
