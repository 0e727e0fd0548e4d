package idempotency_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

type payout struct{ Account, Amount int64 }

// These stand for the service's own code.
var (
	db           *sql.DB
	tenantOf     func(*http.Request) string
	authenticate func(http.Handler) http.Handler
	debit        func(context.Context, *sql.Tx) (payout, error)
	refund       func(context.Context, *sql.Tx, payout) error
	send         func(ctx context.Context, key string, p payout) (accepted bool, err error)
	errNoFunds   error
)

// A handler that is one transaction commits its writes together with the record of the key.
func Example() {
	mux := http.NewServeMux()
	m := idempotency.New(pavedroad.FromSQL(db), idempotency.Options{Tenant: tenantOf, Routes: mux})
	go m.Run(context.Background())

	mux.Handle("POST /likes/{post}", m.Handle("like", func(w http.ResponseWriter, r *http.Request) error {
		tx, err := m.Tx(r.Context())
		if err != nil {
			return err
		}
		if _, err = tx.ExecContext(r.Context(), "UPDATE posts SET likes = likes + 1 WHERE id = $1", r.PathValue("post")); err != nil {
			return err
		}
		w.WriteHeader(http.StatusNoContent)
		return nil
	}))
	mux.Handle("GET /operations/{key}", m.Lookup())
	log.Fatal(http.ListenAndServe("localhost:8080", authenticate(mux)))
}

// A payout debits an account, calls the bank, and refunds the money if the bank declines.
// A retry, or the resolver, gets the results of the committed steps and runs the others.
func ExampleStep() {
	mux := http.NewServeMux()
	m := idempotency.New(pavedroad.FromSQL(db), idempotency.Options{Tenant: tenantOf, Routes: mux})

	mux.Handle("POST /payouts", m.Handle("payout", func(w http.ResponseWriter, r *http.Request) error {
		ctx := r.Context()
		p, err := idempotency.Step(ctx, m, "debit", debit)
		if errors.Is(err, errNoFunds) {
			w.WriteHeader(http.StatusUnprocessableEntity)
			return nil
		} else if err != nil {
			return err
		}
		accepted, err := idempotency.Call(ctx, m, "send", func(ctx context.Context, key string) (bool, error) {
			return send(ctx, key, p) // a decline is a result, and a timeout is an error
		})
		if err != nil {
			return err
		}
		if accepted {
			w.WriteHeader(http.StatusCreated)
			return nil
		}
		_, err = idempotency.Step(ctx, m, "refund", func(ctx context.Context, tx *sql.Tx) (any, error) {
			return nil, refund(ctx, tx, p)
		})
		if err != nil {
			return err
		}
		w.WriteHeader(http.StatusPaymentRequired)
		return nil
	}))
}

func ExampleTransport() {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer server.Close()

	client := &http.Client{Transport: &idempotency.Transport{MaxAttempts: 2}}
	resp, err := client.Post(server.URL+"/orders", "application/json", strings.NewReader(`{"sku": "A1"}`))
	if unknown, ok := errors.AsType[*idempotency.UnknownOutcomeError](err); ok {
		fmt.Println("pending after status", unknown.StatusCode) // keep unknown.Key for the next try
		return
	} else if err != nil {
		log.Fatal(err)
	}
	defer resp.Body.Close()
	fmt.Println(resp.Status)
	// Output: pending after status 503
}
