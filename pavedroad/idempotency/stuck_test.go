package idempotency

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/pavedroad"
)

// A vendor fails until it is up.
type vendor struct {
	calls atomic.Int32
	up    atomic.Bool
}

func (v *vendor) charge() error {
	if n := v.calls.Add(1); !v.up.Load() {
		return fmt.Errorf("the vendor failed in call %d\x00", n)
	}
	return nil
}

// stuckAt leaves an operation stuck in a service whose resolver does not wait.
func (f *fixture[Tx]) stuckAt(v *vendor, maxAttempts int) (*service[Tx], pavedroad.DB[Tx], OperationID) {
	s := f.service(Options{StuckAfter: time.Nanosecond, MaxAttempts: maxAttempts})
	s.named("POST /orders/{shop}", "pay", func(w http.ResponseWriter, r *http.Request) error {
		err := s.Checkpoint(r.Context(), "created", 7)
		if err == nil {
			err = v.charge()
		}
		if err == nil {
			w.WriteHeader(http.StatusCreated)
		}
		return err
	})
	id := OperationID{"acme", "pay", NewKey()}
	s.post(id.Key).want(f, unknown)
	return s, pavedroad.DB[Tx](s.db), id
}

func (f *fixture[Tx]) sweep(s *service[Tx], times int) {
	for range times {
		must(f, errors.Join(s.resolve(f.Context()), s.enqueue(f.Context())))
	}
}

func (f *fixture[Tx]) wantStuck(s *service[Tx], want string) {
	f.Helper()
	must(f, s.enqueue(f.Context()))
	list, err := Stuck(f.Context(), pavedroad.DB[Tx](s.db))
	must(f, err)
	got := fmt.Sprint("gauge ", s.counts.queued.Load())
	for _, o := range list {
		got += fmt.Sprintf(", %t %d %s=%s %s", o.Queued, o.Attempts, o.RecoveryPoint, o.RecoveryState, o.LastError)
	}
	if got != want {
		f.Errorf("got %q, want %q", got, want)
	}
}

func (f *fixture[Tx]) wantRefusal(err error, text string) {
	f.Helper()
	if !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), text) {
		f.Errorf("got %v, want a refusal with %q", err, text)
	}
}

func testQueue[Tx any](f *fixture[Tx]) {
	var v vendor
	s, db, id := f.stuckAt(&v, 2)
	for range 3 {
		s.post(id.Key).want(f, unknown)
	}
	f.wantStuck(s, `gauge 0, false 0 created=7 the vendor failed in call 4\0`)
	f.sweep(s, 4)
	f.wantStuck(s, `gauge 1, true 2 created=7 the vendor failed in call 6\0`)

	must(f, Retry(f.Context(), db, id))
	f.wantStuck(s, `gauge 0, false 0 created=7 the vendor failed in call 6\0`)
	routeless := f.service(Options{StuckAfter: time.Hour, MaxAttempts: 2})
	f.sweep(routeless, 3)
	f.want("SELECT attempts || left(last_error, 23) FROM idempotency_failures", "1the router answered 404")

	v.up.Store(true)
	f.sweep(s, 1)
	f.wantStuck(s, "gauge 0")
	f.want("SELECT count(*) FROM idempotency_failures", "0")
	s.post(id.Key).want(f, "201 replayed")
	f.want("SELECT count(*) FROM idempotency_keys WHERE locked_until <= now()", "1") // tells two completions apart after a failover
	f.wantRefusal(Retry(f.Context(), db, id), "completed already")
}

func testQueueByDefault[Tx any](f *fixture[Tx]) {
	s, db, id := f.stuckAt(new(vendor), 0)
	f.sweep(s, 11)
	f.wantStuck(s, `gauge 0, false 11 created=7 the vendor failed in call 12\0`)
	f.sweep(s, 2)
	f.wantStuck(s, `gauge 1, true 13 created=7 the vendor failed in call 14\0`)

	must(f, Retry(f.Context(), db, id))
	f.exec("UPDATE idempotency_keys SET locked_until = NULL, created_at = now() - interval '1 hour'")
	f.wantRefusal(Retry(f.Context(), db, id), "committed by itself")
	f.wantStuck(s, `gauge 1, true 0 created=7 the vendor failed in call 14\0`)
	f.exec("UPDATE idempotency_keys SET locked_until = now(), expires_at = now()")
	f.wantRefusal(Retry(f.Context(), db, id), "expired")
	f.wantRefusal(Settle(f.Context(), db, id, Settlement{"ann", "refunded", 402, nil}), "no client would get")
	must(f, s.resend(f.Context(), scope{tenant: id.Tenant, endpoint: id.Operation, key: id.Key}, s.options.StuckAfter)) // by a sweep that began before the expiry
	f.wantStuck(s, `gauge 1, true 0 created=7 the vendor failed in call 14\0`)
}

func testSettle[Tx any](f *fixture[Tx]) {
	for want, settlement := range map[string]Settlement{
		"402 declined replayed": {"ann", "refunded", 402, []byte(`{"code": "declined"}`)},
		tooOld:                  {By: "ann", Why: "refunded"},
	} {
		var v vendor
		s, db, id := f.stuckAt(&v, 1)
		for _, wrong := range []Settlement{{By: "ann"}, {"ann", "x", 503, nil}, {"ann", "x", 7, nil}, {"ann", "x", 200, []byte("{")}, {"ann", "x", 0, []byte("1")}} {
			if Settle(f.Context(), db, id, wrong) == nil {
				f.Errorf("settled with %+v", wrong)
			}
		}
		f.exec("UPDATE idempotency_keys SET locked_until = now() + interval '1 hour' WHERE idem_key = $1", id.Key)
		f.wantRefusal(Settle(f.Context(), db, id, settlement), "working on")
		f.exec("UPDATE idempotency_keys SET locked_until = now() WHERE idem_key = $1", id.Key)
		f.wantRefusal(Settle(f.Context(), db, OperationID{"other", "pay", id.Key}, settlement), "no such")
		must(f, Settle(f.Context(), db, id, settlement))
		f.wantRefusal(Settle(f.Context(), db, id, settlement), "already")
		f.sweep(s, 1)
		f.wantStuck(s, "gauge 0")
		s.post(id.Key).want(f, want)

		f.want("SELECT count(*) FROM idempotency_keys WHERE recovery_state = '7' AND request IS NULL", "1")
		f.want("SELECT count(*) FROM idempotency_keys WHERE locked_until <= now()", "1") // tells two settlements apart after a failover
		f.exec("UPDATE idempotency_keys SET key_has_time = false, expires_at = now() - interval '2 days'")
		must(f, s.prune(f.Context()))
		f.want("SELECT count(recovery_state) FROM idempotency_keys", map[int]string{402: "0", 0: "1"}[settlement.Status])

		f.exec("DELETE FROM idempotency_keys")
		list, err := Settled(f.Context(), db)
		must(f, err)
		if last := list[len(list)-1]; last.OperationID != id || last.SettledBy != "ann" || last.SettledWhy != "refunded" || v.calls.Load() != 1 {
			f.Errorf("got %+v after %d calls", last, v.calls.Load())
		}
	}
}

func testNoQueue[Tx any](f *fixture[Tx]) {
	f.exec("ALTER TABLE idempotency_failures RENAME TO hidden")
	defer f.exec("ALTER TABLE hidden RENAME TO idempotency_failures")
	var v vendor
	s, db, id := f.stuckAt(&v, 1)
	f.sweep(s, 2)
	f.wantStuck(s, "gauge 0, false 0 created=7 ")
	f.wantRefusal(Settle(f.Context(), db, id, Settlement{By: "ann", Why: "refunded"}), queueMigration)
	must(f, Retry(f.Context(), db, id))
	v.up.Store(true)
	f.sweep(s, 1)
	s.post(id.Key).want(f, "201 replayed")
}

func testLastErrorOfMisuse[Tx any](f *fixture[Tx]) {
	s := f.service(Options{})
	s.named("/", "pay", func(_ http.ResponseWriter, r *http.Request) error {
		nothing := func(context.Context, Tx) (any, error) { return nil, nil }
		Step(r.Context(), s.Middleware, "debit", nothing)
		_, err := Step(r.Context(), s.Middleware, "debit", nothing)
		return fmt.Errorf("paying: %w", err)
	})
	s.post(NewKey()).want(f, unknown)
	list, err := Stuck(f.Context(), pavedroad.DB[Tx](s.db))
	must(f, err)
	if len(list) != 1 || strings.Count(list[0].LastError, "two steps") != 1 {
		f.Errorf("want one operation that names its cause once: %+v", list)
	}
}
