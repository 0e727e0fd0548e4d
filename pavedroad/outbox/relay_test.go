package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// Polls would find the row too, so the test observes the notifications.
func (f fixture[Tx]) wakeOnCommit() {
	ctx, cancel := context.WithCancel(f.Context())
	var notified atomic.Int64
	var listener sync.WaitGroup
	listener.Go(func() { f.raw.Listen(ctx, "pavedroad_outbox", func(string) { notified.Add(1) }) })
	defer listener.Wait()
	defer cancel()
	b := f.broker(nil)
	f.start(f.relay(b, outbox.RelayOptions{Sweep: time.Hour}))
	f.await("both listeners", func() bool {
		return notified.Load() == 1 && f.count(`pg_stat_activity WHERE query LIKE 'LISTEN%' AND datname = current_database()`) >= 2
	})
	_, notifier := f.begin(paid("a", 1))
	_, silent := f.begin(paid("b", 1))
	must(f.T, notifier.Commit(ctx))
	f.await("the notification", func() bool { return notified.Load() == 2 })
	f.drained()
	must(f.T, silent.Commit(ctx))
	f.drained()
	b.want(2)
	if n := notified.Load() - 1; n != 1 {
		f.Errorf("%d of two concurrent writers notified, want 1", n)
	}
}

func (f fixture[Tx]) sweep() {
	b := f.broker(nil)
	f.start(f.relay(b, outbox.RelayOptions{Sweep: 20 * time.Millisecond}))
	for version := 1; version <= 3; version++ {
		f.fill("a", version, version)
		f.drained()
	}
	b.want(3)
}

// The late transaction has the lowest and the highest sequence number, and commits between two batches.
func (f fixture[Tx]) lateCommit() {
	tx, late := f.begin(paid("late", 1))
	f.fill("a", 1, 100)
	must(f.T, f.box.Insert(f.Context(), tx, "orders", paid("late", 2)))
	b := f.broker(func(key string, version int64) error {
		if key == "a" && version == 50 {
			return late.Commit(f.Context())
		}
		return nil
	})
	f.start(f.relay(b, outbox.RelayOptions{}))
	f.drained()
	b.want(102)
}

func (f fixture[Tx]) severalRelays() {
	const writers, each = 4, 60
	f.exec(`CREATE TABLE orders AS SELECT id, 0 AS version FROM generate_series(0, 9) id`)
	b := f.broker(nil)
	for range 3 {
		f.start(f.relay(b, outbox.RelayOptions{}))
	}
	var writing errgroup.Group
	for w := range writers {
		writing.Go(func() (err error) {
			for i := 0; i < each && err == nil; i++ {
				err = f.raw.Transact(f.Context(), func(tx Tx, q driver.Querier) error {
					id := (w + i) % 10
					e := paid(strconv.Itoa(id), 0)
					if err := driver.QueryRow(f.Context(), q, []any{&e.AggregateVersion}, `UPDATE orders SET version = version + 1 WHERE id = $1 RETURNING version`, id); err != nil {
						return err
					}
					return f.box.Insert(f.Context(), tx, "orders", e)
				})
			}
			return err
		})
	}
	must(f.T, writing.Wait())
	f.drained()
	b.want(writers * each)
}

func (f fixture[Tx]) failedEvent() {
	f.fill("a", 1, 100) // several batches
	f.fill("b", 1, 100)
	var repaired atomic.Bool
	b := f.broker(func(key string, version int64) error {
		if key == "a" && version == 2 && !repaired.Load() {
			return errors.New("no leader")
		}
		return nil
	})
	f.start(f.relay(b, outbox.RelayOptions{}))
	f.await("the other aggregate", func() bool {
		return f.count("(SELECT FROM outbox UNION ALL SELECT FROM outbox_dead_letters) waiting") == 99
	})
	repaired.Store(true)
	f.published()
	b.want(200)
}

func (f fixture[Tx]) poison() {
	const behind = 2000
	f.fill("a", 1, behind)
	f.fill("b", 1, 3)
	var poisoned atomic.Int64
	poisoned.Store(2)
	b := f.broker(func(key string, version int64) error {
		if key == "a" && version == poisoned.Load() {
			return fmt.Errorf("%w: too large\x00\xff", outbox.ErrRejected)
		}
		return nil
	})
	relay := f.relay(b, outbox.RelayOptions{RetryInterval: time.Hour})
	f.start(relay)
	f.drained()
	if n := f.count(`(SELECT DISTINCT xmin::text FROM outbox_dead_letters) transactions`); n > 5 {
		f.Errorf("the other aggregate waited for %d transactions", n)
	}
	f.commit(paid("a", behind+1), paid("b", 4))
	f.drained()
	wantBlocked := func(version int64) {
		f.Helper()
		status, err := f.box.Status(f.Context())
		if err != nil || status.DeadLetters != behind+2-version || status.OldestAge <= 0 {
			f.Errorf("at version %d: got %+v, %v", version, status, err)
		}
		if n := f.count(fmt.Sprintf(`outbox_dead_letters WHERE reason LIKE '%%too large%%' AND aggregate_version = %d`, version)); n != 1 {
			f.Errorf("version %d has no reason", version)
		}
		b.want(4 + int(version) - 1)
	}
	wantBlocked(2)
	for _, version := range []int64{2, 50} {
		poisoned.Store(version)
		must(f.T, relay.Retry(f.Context()))
		wantBlocked(version)
	}
	poisoned.Store(0)
	must(f.T, relay.Retry(f.Context()))
	f.commit(paid("a", behind+2))
	f.drained()
	b.want(behind + 2 + 4)
	if status, err := f.box.Status(f.Context()); err != nil || status != (outbox.Status{}) {
		f.Errorf("got %+v, %v", status, err)
	}
}

func (f fixture[Tx]) discard() {
	f.fill("a", 1, 3)
	b := f.broker(func(_ string, version int64) error {
		if version == 1 {
			return outbox.ErrRejected
		}
		return nil
	})
	b.latest["a"] = 1
	f.start(f.relay(b, outbox.RelayOptions{RetryInterval: 10 * time.Millisecond}))
	f.drained()
	b.want(0)
	f.exec(`DELETE FROM outbox_dead_letters WHERE reason IS NOT NULL`)
	f.await("the retry", func() bool { return f.count("outbox_dead_letters") == 0 })
	b.want(2)
}

func (f fixture[Tx]) outage() {
	var attempts atomic.Int64
	var up atomic.Bool
	b := f.broker(func(string, int64) error {
		if attempts.Add(1); !up.Load() {
			return errors.New("connection refused")
		}
		return nil
	})
	f.commit(paid("a", 1), paid("b", 1))
	f.exec(`UPDATE outbox SET created_at = now() - interval '1 hour'`)
	f.start(f.relay(b, outbox.RelayOptions{}))
	f.await("a second attempt", func() bool { return attempts.Load() >= 4 })
	if status, err := f.box.Status(f.Context()); err != nil || status.DeadLetters > 0 || status.OldestAge.Round(time.Hour) != time.Hour {
		f.Errorf("got %+v, %v", status, err)
	}
	up.Store(true)
	f.drained()
	b.want(2)
}

func (f fixture[Tx]) missingResults() {
	f.fill("a", 1, 1)
	var calls atomic.Int64
	stop := f.start(f.relay(publisherFunc(func(context.Context, []outbox.Message) []error { calls.Add(1); return nil }), outbox.RelayOptions{}))
	f.await("a second attempt", func() bool { return calls.Load() >= 2 })
	stop()
	if f.count("outbox") != 1 {
		f.Error("the event is lost")
	}
}

// freeze starts a relay whose second call of Publish hangs until thaw is called.
func (f fixture[Tx]) freeze(b *broker, options outbox.RelayOptions) (thaw func()) {
	var calls atomic.Int64
	thawed := make(chan struct{})
	f.start(f.relay(publisherFunc(func(ctx context.Context, messages []outbox.Message) []error {
		if calls.Add(1) == 2 {
			<-thawed
		}
		return b.Publish(ctx, messages)
	}), options))
	thaw = sync.OnceFunc(func() { close(thawed) })
	f.Cleanup(thaw)
	f.await("the claim", func() bool { return calls.Load() == 2 })
	return thaw
}

func (f fixture[Tx]) lostConnection() {
	f.fill("a", 1, 5)
	b := f.broker(nil)
	thaw := f.freeze(b, outbox.RelayOptions{PublishTimeout: time.Hour})
	f.commit(paid("a", 6)) // a claim blocks no writer
	f.exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity
		WHERE datname = current_database() AND (state = 'idle in transaction' OR query LIKE 'LISTEN%')`)
	stop := f.start(f.relay(b, outbox.RelayOptions{}))
	f.drained()
	stop()
	thaw() // the first relay publishes without a claim, and then recovers
	f.commit(paid("a", 7))
	f.drained()
	b.want(5 + 6 + 1)
}

func (f fixture[Tx]) frozenRelay() {
	f.fill("a", 1, 5)
	b := f.broker(nil)
	f.freeze(b, outbox.RelayOptions{PublishTimeout: 200 * time.Millisecond})
	f.start(f.relay(b, outbox.RelayOptions{}))
	f.drained()
	b.want(1 + 5)
}

func (f fixture[Tx]) stop() {
	f.fill("a", 1, 5)
	ctx, cancel := context.WithCancel(f.Context())
	b := f.broker(func(_ string, version int64) error {
		if version == 3 {
			cancel()
		}
		return nil
	})
	must(f.T, f.relay(b, outbox.RelayOptions{}).Run(ctx))
	if n := f.count("outbox"); n != 2 {
		f.Errorf("%d rows remain, want 2", n)
	}
}
