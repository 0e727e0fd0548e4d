package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

// A paymentRequest may state the price that the customer saw.
type paymentRequest struct {
	Card            string  `json:"card"`
	PaymentMethodID string  `json:"payment_method_id"` // another name for the card
	AmountMinor     *int64  `json:"amount_minor"`
	Currency        *string `json:"currency"`
}

func (p paymentRequest) card() string { return cmp.Or(p.Card, p.PaymentMethodID) }

func (p paymentRequest) hasPriceOf(o order) bool {
	sameAmount := p.AmountMinor == nil || *p.AmountMinor == o.AmountMinor
	sameCurrency := p.Currency == nil || *p.Currency == o.Currency
	return sameAmount && sameCurrency
}

type payment struct {
	ID       string `json:"payment_id"`
	OrderID  string `json:"order_id"`
	ChargeID string `json:"charge_id"`
}

// A receipt is the stored result of the step "paid", and the answer. The defaults complete
// a result that was stored without these fields.
type receipt struct {
	payment
	OrderStatus  string `json:"order_status" idempotency:"default=\"PAID\""`
	OrderVersion int64  `json:"order_version" idempotency:"default=2"`
}

var (
	errNoOrder    = errors.New("no such order")
	errNotPayable = errors.New("the order is paid or being paid")
	errOtherPrice = errors.New("the order has another price")
)

// payOrder is a sequence of steps. After a crash or a timeout, the client's retry or the resolver
// gets the results of the committed steps, and the vendor sees the same key again.
//
// The first step returns all that later steps need: the order with its price. If they needed the
// caller's id, it would belong there too. Later steps use only stored results and the card. The card
// is a secret, so it stays in the body, which the resolver restores and completion erases.
func (s *service) payOrder(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	var body paymentRequest
	if json.NewDecoder(r.Body).Decode(&body) != nil || !validName(body.card()) || !validName(r.PathValue("order_id")) {
		return problem(w, http.StatusBadRequest, "invalid_request")
	}

	// To change the steps, raise the latest version and branch on the result.
	if _, err := s.keys.Version(ctx, 1, 1); err != nil {
		return err
	}
	o, err := idempotency.Step(ctx, s.keys, "reserved", func(ctx context.Context, tx pgx.Tx) (order, error) {
		return reserve(ctx, tx, r.PathValue("order_id"), body)
	})
	switch {
	case errors.Is(err, errNoOrder):
		return problem(w, http.StatusNotFound, "order_not_found")
	case errors.Is(err, errNotPayable):
		return problem(w, http.StatusUnprocessableEntity, "order_not_payable")
	case errors.Is(err, errOtherPrice):
		return problem(w, http.StatusUnprocessableEntity, "price_mismatch")
	case err != nil:
		return err
	}

	c, err := idempotency.Call(ctx, s.keys, "charge", func(ctx context.Context, key string) (charge, error) {
		return s.vendor.charge(ctx, key, o, body.card())
	})
	if err != nil {
		return err // the card may have been charged, so the operation stays in progress
	}
	if c.Declined {
		_, err := idempotency.Step(ctx, s.keys, "released", func(ctx context.Context, tx pgx.Tx) (any, error) {
			return nil, release(ctx, tx, o)
		})
		if err != nil {
			return err
		}
		return problem(w, http.StatusPaymentRequired, "card_declined") // stored: a retry gets it again
	}

	paid, err := idempotency.Step(ctx, s.keys, "paid", func(ctx context.Context, tx pgx.Tx) (receipt, error) {
		p := payment{ID: "pay_" + rand.Text(), OrderID: o.ID, ChargeID: c.ID}
		version, err := s.settle(ctx, tx, o, p)
		return receipt{p, "PAID", version}, err
	})
	if err != nil {
		return err
	}
	return respond(w, http.StatusCreated, paid)
}

// reserve sets the status "paying", which stops a request with another key from charging too.
func reserve(ctx context.Context, tx pgx.Tx, id string, body paymentRequest) (o order, err error) {
	var status string
	err = tx.QueryRow(ctx, `SELECT order_id, reference, sku, quantity, amount_minor, currency, status
		FROM orders WHERE order_id = $1 AND tenant = $2 FOR UPDATE`, id, idempotency.Tenant(ctx)).
		Scan(&o.ID, &o.Reference, &o.SKU, &o.Quantity, &o.AmountMinor, &o.Currency, &status)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return o, errNoOrder
	case err != nil:
		return o, err
	case status != "placed":
		return o, errNotPayable
	case !body.hasPriceOf(o):
		return o, errOtherPrice
	}
	_, err = tx.Exec(ctx, `UPDATE orders SET status = 'paying' WHERE order_id = $1`, id)
	return o, err
}

// release lets the order be paid with another card. A compensation has no condition, and fails unless
// it changes a row: the operation then stays unfinished, and an operator sees it.
func release(ctx context.Context, tx pgx.Tx, o order) error {
	updated, err := tx.Exec(ctx, `UPDATE orders SET status = 'placed' WHERE order_id = $1`, o.ID)
	if err != nil {
		return err
	}
	if updated.RowsAffected() != 1 {
		return fmt.Errorf("releasing %s: %w", o.ID, errNoOrder)
	}
	return nil
}

// settle writes the payment and its event, and returns the order's new version.
func (s *service) settle(ctx context.Context, tx pgx.Tx, o order, p payment) (version int64, err error) {
	err = tx.QueryRow(ctx, `UPDATE orders SET status = 'paid', version = version + 1 WHERE order_id = $1 RETURNING version`, o.ID).Scan(&version)
	if err != nil {
		return 0, err
	}
	if _, err := tx.Exec(ctx, `INSERT INTO payments (payment_id, order_id, charge_id) VALUES ($1, $2, $3)`, p.ID, p.OrderID, p.ChargeID); err != nil {
		return 0, err
	}
	return version, s.emit(ctx, tx, "order.paid", o, version)
}

func (s *service) listPayments(w http.ResponseWriter, r *http.Request) error {
	return list[payment](s, w, r, `SELECT payment_id, order_id, charge_id
		FROM payments JOIN orders USING (order_id) WHERE tenant = $1 AND reference = $2 ORDER BY payment_id`)
}
