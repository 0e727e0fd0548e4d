package outbox_test

import (
	"context"
	"errors"
	"math"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func since(ago time.Duration) outbox.RepublishOptions {
	return outbox.RepublishOptions{Since: time.Now().Add(-ago)}
}

func (f fixture[Tx]) wantError(err error, text string) {
	f.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		f.Errorf("got %v, want %q", err, text)
	}
}

func (f fixture[Tx]) epoch() (int64, error) {
	tx, in := f.begin()
	defer in.Rollback(f.Context())
	return f.box.Epoch(f.Context(), tx)
}

func (f fixture[Tx]) checks(options outbox.InspectOptions) []outbox.Check {
	f.Helper()
	checks, err := outbox.Inspect(f.Context(), f.db, options)
	must(f.T, err)
	return checks
}

func (f fixture[Tx]) check(name string, options outbox.InspectOptions) outbox.Check {
	for _, c := range f.checks(options) {
		if c.Name == name {
			return c
		}
	}
	return outbox.Check{}
}

func (f fixture[Tx]) wantCheck(name string, options outbox.InspectOptions, severity evctl.Severity, text string) {
	f.Helper()
	if c := f.check(name, options); c.Severity != severity || !strings.Contains(c.Text, text) {
		f.Errorf("%s: got %+v, want %s with %q", name, c, severity, text)
	}
}

func (f fixture[Tx]) fence() {
	version := 0
	accepts := func(epoch int) bool {
		version++
		_, err := f.raw.Pool().Exec(f.Context(), `INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, writer_epoch, type, payload)
			VALUES (gen_random_uuid(), 't', 'order', 'a', $1, $2, 't', '{}')`, version, epoch)
		if driver.State(err) != "23514" {
			must(f.T, err)
		}
		return err == nil
	}
	f.wantError(outbox.Fence(f.Context(), f.db, 1), "needs epoch 2")
	f.wantError(outbox.Fence(f.Context(), f.db, math.MaxInt64), "too high")
	if epoch, err := f.epoch(); epoch != 1 || !accepts(0) || !accepts(1) {
		f.Fatalf("after refused fences the epoch is %d: %v", epoch, err)
	}

	var operators sync.WaitGroup
	for _, epoch := range []int64{2, 10, 10, 9} {
		operators.Go(func() {
			if err := outbox.Fence(f.Context(), f.db, epoch); err != nil && (epoch == 10 || !errors.Is(err, outbox.ErrRefused)) {
				f.Error(err)
			}
		})
	}
	operators.Wait()
	err := outbox.Fence(f.Context(), f.db, 9)
	f.wantError(err, "never lowered")
	if _, err := f.epoch(); !errors.Is(err, outbox.ErrFenced) || accepts(0) || accepts(9) || accepts(10) || accepts(11) || f.count("outbox") != 2 {
		f.Errorf("an old primary still writes: %v", err)
	}
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Error, "1, fence at 10")
	_, err = outbox.Republish(f.Context(), f.db, f.broker(nil), since(time.Hour))
	f.wantError(err, "old primary")

	for range 2 {
		must(f.T, outbox.Recover(f.Context(), f.db, nil, confirmed(outbox.RecoverOptions{Relay: true, Epoch: 11})))
		if epoch, err := f.epoch(); epoch != 11 || accepts(10) || !accepts(11) {
			f.Errorf("after a failover the epoch is %d: %v", epoch, err)
		}
	}
	f.wantError(outbox.Fence(f.Context(), f.db, 11), "needs epoch 12")

	f.exec(`COMMENT ON TABLE outbox_buckets IS NULL`) // as in a dump without comments
	if epoch, err := f.epoch(); epoch != 11 {
		f.Errorf("without the comment the epoch is %d: %v", epoch, err)
	}
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Info, "11, no fence")

	accepts(12) // a service that has the new primary's epoch, and the old address
	must(f.T, outbox.Fence(f.Context(), f.db, 12))
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Error, "writes are closed")
	f.exec(`ALTER TABLE outbox DROP CONSTRAINT outbox_fence_12`) // as the guide says
	if epoch, err := f.epoch(); epoch != 11 || !accepts(11) {
		f.Errorf("without the fence the epoch is %d: %v", epoch, err)
	}
}

// Rows that were copied into new tables have an epoch that the database does not know.
func (f fixture[Tx]) epochOfRows() {
	failover := outbox.RecoverOptions{Relay: true, Epoch: 2, Confirm: func(p outbox.Plan) error { return errors.New(strings.Join(p.Steps, "\n")) }}
	f.wantError(outbox.Recover(f.Context(), f.db, nil, failover), "no event shows the writers' epoch")
	f.fill("a", 1, 2)
	f.exec(`UPDATE outbox SET writer_epoch = 3`)
	f.exec(`UPDATE outbox SET writer_epoch = 1, aggregate_version = -1 WHERE seq = 2`) // a correction
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Warning, "rows have epoch 3")
	f.wantError(outbox.Recover(f.Context(), f.db, nil, failover), "the next epoch is 4")
	f.fill("a", 3, 3)
	f.exec(`UPDATE outbox SET writer_epoch = 1 WHERE seq = 3`)
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Error, "gone back")
	failover.Epoch = 4
	must(f.T, outbox.Recover(f.Context(), f.db, nil, confirmed(failover)))
	f.wantCheck("epoch", outbox.InspectOptions{}, evctl.Info, "4, no fence")

	f.exec(`INSERT INTO outbox_dead_letters SELECT *, 'too large' FROM outbox WHERE seq = 1`)
	f.wantCheck("dead_letters", outbox.InspectOptions{}, evctl.Error, "too large")
}

func (f fixture[Tx]) republish() {
	f.fill("a", 1, 3)
	f.exec(`INSERT INTO outbox (id, topic, aggregatetype, aggregateid, aggregate_version, type, payload)
		SELECT gen_random_uuid(), 'orders', 'order', n % 1100, n / 1100 + 1, 't', json_build_object('aggregate_version', n / 1100 + 1) FROM generate_series(0, 2199) n`)
	failures := 0
	b := f.broker(func(key string, version int64) error {
		if key == "a" && version == 1 {
			f.exec(`DELETE FROM outbox WHERE seq > 2000`) // is not in the snapshot
		} else if key == "7" && failures < 2 {
			failures++
			return errors.New("not now")
		}
		return nil
	})
	if n, err := outbox.Republish(f.Context(), f.db, b, since(time.Hour)); n != 2203 || err != nil {
		f.Errorf("%d events: %v", n, err)
	}
	b.want(2203)

	for _, fault := range []error{errors.New("down"), outbox.ErrRejected} {
		b = f.broker(func(_ string, version int64) error { return map[int64]error{2: fault}[version] })
		_, err := outbox.Republish(f.Context(), f.db, b, since(time.Hour))
		f.wantError(err, fault.Error())
		b.want(1)
	}
	_, err := outbox.Republish(f.Context(), f.db, publisherFunc(func(context.Context, []outbox.Message) []error { return nil }), since(time.Hour))
	f.wantError(err, "0 results")
	_, err = outbox.Republish(f.Context(), f.db, b, since(-time.Hour))
	f.wantError(err, "future")
}

func (f fixture[Tx]) republishPruned() {
	want := func(hours time.Duration, allow bool, events int64, fault error) {
		f.Helper()
		options := since(hours * time.Hour)
		options.AllowPruned = allow
		accept := publisherFunc(func(_ context.Context, m []outbox.Message) []error { return make([]error, len(m)) })
		if n, err := outbox.Republish(f.Context(), f.db, accept, options); n != events || !errors.Is(err, fault) {
			f.Errorf("since %d hours: %d events, %v; want %d, %v", hours, n, err, events, fault)
		}
	}
	want(100, false, 0, nil)
	f.fill("a", 1, 3)
	f.exec(`UPDATE outbox SET created_at = now() - (110 - 30 * seq) * interval '1 hour'`) // 80, 50 and 20 hours
	want(100, false, 3, nil)
	f.start(outbox.NewPruner(f.db, outbox.PrunerOptions{}))
	f.await("pruning", func() bool { return f.count("outbox") == 2 })
	want(100, false, 0, outbox.ErrPruned)
	want(100, true, 2, nil)
	want(49, false, 1, nil)
	f.exec(`DELETE FROM outbox`)
	want(1, false, 0, outbox.ErrPruned)
}

// A run that ended by closing its connection would hold the lock until the server noticed.
func (f fixture[Tx]) republishFails() {
	f.fill("a", 1, 3000)
	f.exec(`UPDATE outbox SET payload = repeat(' ', 1500) || payload`)
	var holder string
	b := f.broker(func(string, int64) error {
		must(f.T, driver.QueryRow(f.Context(), f.raw.Pool(), []any{&holder},
			`SELECT pid::text FROM pg_locks JOIN pg_database d ON d.oid = database WHERE locktype = 'advisory' AND datname = current_database()`))
		return outbox.ErrRejected
	})
	_, err := outbox.Republish(f.Context(), f.db, b, since(time.Hour))
	f.wantError(err, "rejected")
	if f.count("pg_stat_activity WHERE pid = "+holder) != 1 || f.count("pg_locks WHERE locktype = 'advisory' AND pid = "+holder) != 0 {
		f.Error("the run did not end with a rollback")
	}
}
