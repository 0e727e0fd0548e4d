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

// These stand for the service's own code.
var (
	db           *sql.DB
	tenantOf     func(*http.Request) string
	authenticate func(http.Handler) http.Handler
	insertOrder  func(context.Context, *sql.Tx) (id string, err error)
	markPaid     func(ctx context.Context, tx *sql.Tx, id string) error
	charge       func(ctx context.Context, key, id string) error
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

// A handler that calls another service commits a recovery point first. A retry, or the
// resolver, resumes with the saved state and repeats the call with the same derived key.
func ExampleMiddleware_Checkpoint() {
	mux := http.NewServeMux()
	m := idempotency.New(pavedroad.FromSQL(db), idempotency.Options{Tenant: tenantOf, Routes: mux})

	placeOrder := func(ctx context.Context) (id string, err error) {
		point, err := m.RecoveryPoint(ctx, &id)
		if err != nil {
			return "", err
		}
		if point == "" {
			tx, err := m.Tx(ctx)
			if err != nil {
				return "", err
			}
			if id, err = insertOrder(ctx, tx); err != nil {
				return "", err
			}
			if err := m.Checkpoint(ctx, "order_created", id); err != nil {
				return "", err
			}
		}
		if err := charge(ctx, idempotency.DerivedKey(ctx, "charge"), id); err != nil {
			return "", err
		}
		tx, err := m.Tx(ctx)
		if err != nil {
			return "", err
		}
		return id, markPaid(ctx, tx, id)
	}
	mux.Handle("POST /orders", m.Handle("place-order", func(w http.ResponseWriter, r *http.Request) error {
		id, err := placeOrder(r.Context())
		if err != nil {
			return err
		}
		w.Header().Set("Location", "/orders/"+id)
		w.WriteHeader(http.StatusCreated)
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
