package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

type payment struct {
	ID       string `json:"payment_id"`
	OrderID  string `json:"order_id"`
	ChargeID string `json:"charge_id"`
}

var (
	errNoOrder    = errors.New("no such order")
	errNotPayable = errors.New("the order is paid or being paid")
)

// payOrder is a sequence of steps. After a crash or a timeout, the client's retry or the resolver
// gets the results of the committed steps, and the vendor sees the same key again.
func (s *service) payOrder(w http.ResponseWriter, r *http.Request) error {
	ctx := r.Context()
	var body struct {
		Card string `json:"card"`
	}
	if json.NewDecoder(r.Body).Decode(&body) != nil || !validName(body.Card) || !validName(r.PathValue("order_id")) {
		return problem(w, http.StatusBadRequest, "invalid_request")
	}

	o, err := idempotency.Step(ctx, s.keys, "reserved", func(ctx context.Context, tx pgx.Tx) (order, error) {
		return reserve(ctx, tx, r.PathValue("order_id"))
	})
	switch {
	case errors.Is(err, errNoOrder):
		return problem(w, http.StatusNotFound, "order_not_found")
	case errors.Is(err, errNotPayable):
		return problem(w, http.StatusUnprocessableEntity, "order_not_payable")
	case err != nil:
		return err
	}

	c, err := idempotency.Call(ctx, s.keys, "charge", func(ctx context.Context, key string) (charge, error) {
		return s.vendor.charge(ctx, key, o, body.Card)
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

	p, err := idempotency.Step(ctx, s.keys, "paid", func(ctx context.Context, tx pgx.Tx) (payment, error) {
		p := payment{ID: "pay_" + rand.Text(), OrderID: o.ID, ChargeID: c.ID}
		return p, s.settle(ctx, tx, o, p)
	})
	if err != nil {
		return err
	}
	return respond(w, http.StatusCreated, p)
}

// reserve sets the status "paying", which stops a request with another key from charging too.
func reserve(ctx context.Context, tx pgx.Tx, id string) (o order, err error) {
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
	}
	_, err = tx.Exec(ctx, `UPDATE orders SET status = 'paying' WHERE order_id = $1`, id)
	return o, err
}

// release lets the order be paid with another card.
func release(ctx context.Context, tx pgx.Tx, o order) error {
	_, err := tx.Exec(ctx, `UPDATE orders SET status = 'placed' WHERE order_id = $1`, o.ID)
	return err
}

// settle writes the payment and its event.
func (s *service) settle(ctx context.Context, tx pgx.Tx, o order, p payment) error {
	var version int64
	err := tx.QueryRow(ctx, `UPDATE orders SET status = 'paid', version = version + 1 WHERE order_id = $1 RETURNING version`, o.ID).Scan(&version)
	if err != nil {
		return err
	}
	if _, err := tx.Exec(ctx, `INSERT INTO payments (payment_id, order_id, charge_id) VALUES ($1, $2, $3)`, p.ID, p.OrderID, p.ChargeID); err != nil {
		return err
	}
	return s.emit(ctx, tx, "order.paid", o, version)
}

func (s *service) listPayments(w http.ResponseWriter, r *http.Request) error {
	return list[payment](s, w, r, `SELECT payment_id, order_id, charge_id
		FROM payments JOIN orders USING (order_id) WHERE tenant = $1 AND reference = $2 ORDER BY payment_id`)
}
