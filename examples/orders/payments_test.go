package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/idempotency/idempotencytest"
)

// oneOrder leaves one unpaid order.
const oneOrder = `TRUNCATE orders, payments, outbox;
	INSERT INTO orders VALUES ('o_48213', 'acme', 'cart-17', 'SKU-3310', 1, 4599, 'USD', 'placed', 1)`

const payV1 = "POST /v1/orders/o_48213/pay"

func (s *shop) exec(statements string) { must(s.pool.Exec(s.t.Context(), statements)) }

// effects counts the vendor's keys, since the vendor acts once for each.
func (s *shop) effects(ctx context.Context) (string, error) {
	var rows string
	err := s.pool.QueryRow(ctx, `SELECT format('%s, version %s, payments %s, events %s',
		status, version, (SELECT count(*) FROM payments), (SELECT count(*) FROM outbox)) FROM orders`).Scan(&rows)
	return fmt.Sprintf("%s, charges %d", rows, len(slices.Compact(slices.Clone(s.vendorKeys)))), err
}

func TestPaymentSurvivesEachInterruption(t *testing.T) {
	for card, want := range map[string]string{
		"visa":     "paid, version 2, payments 1, events 1, charges 1",
		"declined": "placed, version 1, payments 0, events 0, charges 1",
	} {
		t.Run(card, func(t *testing.T) {
			s := newShop(t)
			idempotencytest.Run(t, idempotencytest.Test{
				Handler: s.tenants.authenticate(s.routes),
				Prepare: func(ctx context.Context) (*http.Request, error) {
					s.vendorKeys = nil
					r := httptest.NewRequest("POST", "/orders/o_48213/payment", strings.NewReader(`{"card": "`+card+`"}`))
					r.Header.Set("Authorization", "Bearer a")
					_, err := s.pool.Exec(ctx, oneOrder)
					return r, err
				},
				Effects:        s.effects,
				VolatileFields: []string{"payment_id"},
			})
			if got := must(s.effects(t.Context())); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestPaymentOnBothRoutes(t *testing.T) {
	const (
		key     = "2b7e4c1a-9f3d-4a8e-b6c2-5d1e0f7a3b94"
		request = `{ "payment_method_id": "pm_771", "amount_minor": 4599, "currency": "USD" }`
	)
	s := newShop(t)
	s.exec(oneOrder)
	s.send(422, "a", idempotency.NewKey(), payV1, strings.Replace(request, "4599", "0", 1))
	s.send(422, "a", idempotency.NewKey(), payV1, strings.Replace(request, "USD", "EUR", 1))

	answer := s.send(201, "a", key, payV1, request)
	for _, member := range []string{`"payment_id":"pay_`, `"order_id":"o_48213"`, `"order_status":"PAID"`, `"order_version":2`} {
		if !strings.Contains(answer, member) {
			t.Errorf("%s lacks %s", answer, member)
		}
	}
	if again := s.send(201, "a", key, payV1, request); again != answer {
		t.Errorf("got %s, then %s", answer, again)
	}
	if got := s.send(422, "a", key, "POST /orders/o_48213/payment", request); !strings.Contains(got, "idempotency_key_reused") {
		t.Errorf("the other route does not know the key: %s", got)
	}
	s.want(1, 1, 1)
	s.send(200, "a", "", "GET /operations/"+key, "")
	s.send(404, "b", "", "GET /operations/"+key, "")
}

func TestOrderOnBothRoutes(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	s.send(201, "a", key, "POST /v1/orders", newOrder)
	s.send(201, "a", key, "POST /v1/orders", newOrder)
	s.send(422, "a", key, "POST /orders", newOrder)
	s.send(400, "a", "", "POST /v1/orders", newOrder)
	s.send(422, "a", "0190f3a2-7c1e-7b3a-9f21-4d8e6c0b5a11", "POST /v1/orders", newOrder) // a UUIDv7 of 2024 has expired
	s.want(1, 0, 1)
}

func TestReleaseFailsWithoutTheOrder(t *testing.T) {
	s := newShop(t)
	tx := must(s.pool.Begin(t.Context()))
	defer tx.Rollback(t.Context())
	if release(t.Context(), tx, order{ID: "o_48213"}) == nil {
		t.Error("a release that changes no row succeeds")
	}
}

// A payment is the form of the step's result without the fields that have defaults.
func TestStoredPaymentResumesAsAReceipt(t *testing.T) {
	s, key := newShop(t), idempotency.NewKey()
	current := s.routes
	s.routes = http.NewServeMux()
	s.routes.Handle(payV1, s.keys.Handle("pay-order", func(_ http.ResponseWriter, r *http.Request) error {
		ctx := r.Context()
		must(idempotency.Step(ctx, s.keys, "reserved", func(context.Context, pgx.Tx) (order, error) { return order{ID: "o_48213"}, nil }))
		must(idempotency.Call(ctx, s.keys, "charge", func(context.Context, string) (charge, error) { return charge{ID: "ch_1"}, nil }))
		must(idempotency.Step(ctx, s.keys, "paid", func(context.Context, pgx.Tx) (payment, error) { return payment{"pay_1", "o_48213", "ch_1"}, nil }))
		return errors.New("interrupted")
	}))
	s.send(503, "a", key, payV1, `{"card": "visa"}`)
	s.routes = current
	const want = `{"payment_id":"pay_1","order_id":"o_48213","charge_id":"ch_1","order_status":"PAID","order_version":2}` + "\n"
	if got := s.send(201, "a", key, payV1, `{"card": "visa"}`); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
