package idempotencytest

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

// A shop pays out a wallet's balance through a bank that declines. Its form names a fault.
type shop struct {
	pool *pgxpool.Pool
	keys *idempotency.Middleware[pgx.Tx]
	form string
	sent map[string]bool // by key
}

type debit struct {
	ID, Wallet string
	Amount     int
}

func (s *shop) payOut(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	asked := debit{ID: rand.Text(), Wallet: r.Header.Get("X-Wallet")}
	if err := s.pool.QueryRow(ctx, `SELECT balance FROM wallets`).Scan(&asked.Amount); err != nil {
		return err
	}
	if s.form == "checks the funds first" && asked.Amount == 0 {
		w.WriteHeader(http.StatusUnprocessableEntity)
		return nil
	}
	d, err := idempotency.Step(ctx, s.keys, "debit", func(ctx context.Context, tx pgx.Tx) (debit, error) {
		return asked, book(ctx, tx, asked.Wallet, -asked.Amount)
	})
	if err != nil {
		return err
	}
	switch s.form {
	case "refunds to the header's wallet":
		d.Wallet = asked.Wallet
	case "refunds the amount read before":
		d.Amount = asked.Amount
	case "answers with the header":
		d.ID = asked.Wallet
	}
	_, err = idempotency.Call(ctx, s.keys, "send", func(_ context.Context, key string) (bool, error) {
		if s.form == "makes its own key" {
			key = rand.Text()
		}
		s.sent[key] = true
		return false, nil
	})
	if err != nil {
		return err
	}
	_, err = idempotency.Step(ctx, s.keys, "refund", func(ctx context.Context, tx pgx.Tx) (any, error) {
		return nil, book(ctx, tx, d.Wallet, d.Amount)
	})
	if err != nil {
		return err
	}
	w.WriteHeader(http.StatusPaymentRequired)
	_, err = fmt.Fprintf(w, `{"payout": {"id": %q}}`, d.ID)
	return err
}

func book(ctx context.Context, tx pgx.Tx, wallet string, amount int) error {
	_, err := tx.Exec(ctx, `UPDATE wallets SET balance = balance + $2 WHERE id = $1`, wallet, amount)
	return err
}

func openShop(t *testing.T) *pgxpool.Pool {
	pool, err := pgxpool.New(t.Context(), pgtest.Shared(t).Database(t))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	_, err = pool.Exec(t.Context(), `CREATE TABLE wallets (id text, balance int); INSERT INTO wallets VALUES ('ann', 0)`)
	if err := errors.Join(err, pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Idempotency)); err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir()) // for the recorded steps
	return pool
}

// start gives the shop a middleware, and returns the test of a payout at a path.
func (s *shop) start(handler, routes http.Handler, path string) Test {
	s.keys = idempotency.New(pavedroad.FromPGX(s.pool), idempotency.Options{
		Tenant: func(*http.Request) string { return "shop" }, Routes: routes, Logger: slog.New(slog.DiscardHandler),
	})
	return Test{
		Handler: handler,
		Prepare: func(ctx context.Context) (*http.Request, error) {
			s.sent = map[string]bool{}
			if _, err := s.pool.Exec(ctx, `UPDATE wallets SET balance = 100`); err != nil {
				return nil, err
			}
			r, err := http.NewRequest(http.MethodPost, path, strings.NewReader("{}"))
			if err == nil {
				r.Header.Set("X-Wallet", "ann")
			}
			return r, err
		},
		Effects: func(ctx context.Context) (string, error) {
			var balance int
			err := s.pool.QueryRow(ctx, `SELECT balance FROM wallets`).Scan(&balance)
			return fmt.Sprintf("balance %d, sent %d", balance, len(s.sent)), err
		},
		VolatileFields: []string{"id"},
	}
}

func wantFaults(t *testing.T, test Test, count int, first string) {
	t.Helper()
	faults := test.faults(t)
	if len(faults) != count || count > 0 && !strings.Contains(faults[0].Error(), first) {
		t.Errorf("got %q, want %d faults, the first with %q", faults, count, first)
	}
}

func TestFormsOfHandlers(t *testing.T) {
	pool := openShop(t)
	for _, c := range []struct {
		form   string
		faults int // of five interruptions
		first  string
	}{
		{"is safe", 0, ""},
		{"refunds to the header's wallet", 4, `interrupted after step "debit": the effects are "balance 0, sent 1"`},
		{"refunds the amount read before", 4, `interrupted after step "debit": the effects are "balance 0, sent 1"`},
		{"checks the funds first", 4, `unfinished: idempotency: the handler has a bug: it answered 422 without reaching step "debit"`},
		{"makes its own key", 1, `interrupted before storing the result of call "send": the effects are "balance 100, sent 2"`},
		{"answers with the header", 5, `the answer is 402 {"payout":{"id":""}}`},
	} {
		t.Run(c.form, func(t *testing.T) {
			s, mux := &shop{pool: pool, form: c.form}, http.NewServeMux()
			test := s.start(mux, mux, "/payouts")
			mux.Handle("POST /payouts", s.keys.Handle("payout", s.payOut))
			wantFaults(t, test, c.faults, c.first)
		})
	}
}

func TestATestThatProvesNothingFails(t *testing.T) {
	s, mux := &shop{pool: openShop(t)}, http.NewServeMux()
	wantFaults(t, s.start(mux, mux, "/payouts"), 1, "commits no step")

	test := s.start(mux, mux, "/payouts")
	mux.Handle("POST /payouts", s.keys.Handle("payout", s.payOut))
	Run(t, test)

	unmasked := test
	unmasked.VolatileFields = nil
	wantFaults(t, unmasked, 1, "two uninterrupted runs differ")

	blind := test
	blind.Effects = func(context.Context) (string, error) { return "none", nil }
	wantFaults(t, blind, 1, "proves nothing")
	wantFaults(t, blind, 1, "the keys that a mock has seen")

	test = s.start(mux, nil, "/routeless")
	mux.Handle("POST /routeless", s.keys.Handle("payout", s.payOut))
	wantFaults(t, test, 5, "without Options.Routes")
}

func TestTheResolverReachesMountedRoutes(t *testing.T) {
	pool := openShop(t)
	for _, routes := range []string{"outer", "inner"} {
		t.Run(routes, func(t *testing.T) {
			s, outer, inner := &shop{pool: pool}, http.NewServeMux(), http.NewServeMux()
			test := s.start(outer, map[string]http.Handler{"outer": outer, "inner": inner}[routes], "/v1/payouts/a%2Fb?via=c")
			other := s.keys.Handle("other", func(http.ResponseWriter, *http.Request) error {
				t.Error("the resolver has resumed the payout with the handler of another route")
				return nil
			})
			outer.Handle("/v1/", http.StripPrefix("/v1", inner))
			outer.Handle("POST /payouts/{id}", other)
			inner.Handle("POST /{shop}/payouts/{id}", other)
			inner.Handle("POST /payouts/{id}", s.keys.Handle("payout", func(w http.ResponseWriter, r *http.Request) error {
				if got := r.PathValue("id") + " " + r.URL.RawQuery; got != "a/b via=c" {
					t.Errorf("the handler gets %q", got)
				}
				return s.payOut(w, r)
			}))
			Run(t, test)
		})
	}
	t.Run("prefix with a slash", func(t *testing.T) {
		s, mux := &shop{pool: pool}, http.NewServeMux()
		test := s.start(mux, mux, "/payouts/7")
		mux.Handle("/payouts/", http.StripPrefix("/payouts/", s.keys.Handle("payout", s.payOut)))
		Run(t, test)
	})
}

// A rerun is a subtest that stands for one more run of the same test.
type rerun struct{ *testing.T }

func (rerun) Name() string { return "TestPayout/declined" }

func TestChangedSteps(t *testing.T) {
	s, mux := &shop{pool: openShop(t)}, http.NewServeMux()
	test := s.start(mux, mux, "/payouts")
	var version int
	var calls []string
	mux.Handle("POST /payouts", s.keys.Handle("payout", func(w http.ResponseWriter, r *http.Request) error {
		_, err := s.keys.Version(r.Context(), 1, version)
		for _, name := range calls {
			name = strings.ReplaceAll(name, "KEY", r.Header.Get("Idempotency-Key"))
			_, err = idempotency.Call(r.Context(), s.keys, name, func(_ context.Context, key string) (bool, error) {
				s.sent[key] = true
				return true, nil
			})
		}
		w.WriteHeader(http.StatusCreated)
		return err
	}))
	run := func(name string, latest, wantFaults int, paths ...string) {
		t.Run(name, func(t *testing.T) {
			for _, path := range paths {
				version, calls = latest, strings.Fields(path)
				if faults := test.faults(rerun{t}); len(faults) != wantFaults {
					t.Errorf("%s: got %q, want %d faults", path, faults, wantFaults)
				}
			}
		})
	}
	if err := os.Symlink("missing", "testdata"); err != nil { // stops root too
		t.Fatal(err)
	}
	run("cannot write", 1, 0, "x")
	if err := os.Remove("testdata"); err != nil {
		t.Fatal(err)
	}
	run("first", 1, 0, "a b", "a c")
	run("unchanged", 1, 0, "a c", "a b")
	run("changed", 1, 1, "a x b", "a", "b a", "a x", "a b x")
	run("new version", 2, 0, "a x b")
	run("new version changed", 2, 1, "a b")
	run("old version changed", 1, 1, "a x b")
	for range 2 {
		run("generated ids", 3, 0, "a-KEY b-"+rand.Text()+" c-"+idempotency.NewKey())
	}

	const edited = "\uFEFF" + `TestPayout/declined "payout" version 1: call "a"` + "\r\n# no line end"
	if err := os.WriteFile("testdata/idempotencytest/TestPayout.txt", []byte(edited), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, latest := range []int{1, 2} {
		run("edited file", latest, 0, "a")
		run("edited file, changed", latest, 1, "b")
	}
}
