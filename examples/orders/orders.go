package main

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

// An order is also the payload of order.placed and order.paid, which have no status.
type order struct {
	ID          string `json:"order_id"`
	Reference   string `json:"reference"`
	SKU         string `json:"sku"`
	Quantity    int64  `json:"quantity"`
	AmountMinor int64  `json:"amount_minor"`
	Currency    string `json:"currency"`
}

type orderWithStatus struct {
	order
	Status string `json:"status"`
}

func (o order) valid() bool {
	return validName(o.Reference) && validName(o.SKU) && o.Quantity > 0 && o.AmountMinor > 0 &&
		slices.Contains([]string{"EUR", "GBP", "USD"}, o.Currency)
}

// placeOrder is one transaction: the order, its event and the stored response commit together.
func (s *service) placeOrder(w http.ResponseWriter, r *http.Request) error {
	stallForProbe(r)
	ctx := r.Context()
	var o order
	if json.NewDecoder(r.Body).Decode(&o) != nil || !o.valid() {
		return problem(w, http.StatusBadRequest, "invalid_request")
	}
	o.ID = "ord_" + rand.Text()

	tx, err := s.keys.Tx(ctx)
	if err != nil {
		return err
	}
	_, err = tx.Exec(ctx, `INSERT INTO orders (order_id, tenant, reference, sku, quantity, amount_minor, currency, status, version)
		VALUES ($1, $2, $3, $4, $5, $6, $7, 'placed', 1)`,
		o.ID, idempotency.Tenant(ctx), o.Reference, o.SKU, o.Quantity, o.AmountMinor, o.Currency)
	if err != nil {
		return err
	}
	if err := s.emit(ctx, tx, "order.placed", o, 1); err != nil {
		return err
	}
	return respond(w, http.StatusCreated, orderWithStatus{o, "placed"})
}

// emit puts an event in the outbox. The transaction must have written the order's row:
// that lock keeps the order's events in the order of their versions.
func (s *service) emit(ctx context.Context, tx pgx.Tx, eventType string, o order, version int64) error {
	payload, err := json.Marshal(o)
	if err != nil {
		return err
	}
	epoch, err := s.outbox.Epoch(ctx, tx)
	if err != nil {
		return err
	}
	return s.outbox.Insert(ctx, tx, "orders.events", &envelope.Envelope{
		EventType: eventType, SchemaVersion: 1, SchemaRef: "events/" + eventType + "@1",
		AggregateType: "order", AggregateID: o.ID, AggregateVersion: version,
		WriterEpoch: epoch, OriginRegion: "eu-west-1",
		Producer: "orders", CorrelationID: o.ID, Payload: payload,
	})
}

func (s *service) listOrders(w http.ResponseWriter, r *http.Request) error {
	return list[orderWithStatus](s, w, r, `SELECT order_id, reference, sku, quantity, amount_minor, currency, status
		FROM orders WHERE tenant = $1 AND reference = $2 ORDER BY order_id`)
}

// list responds with the rows of a query that takes the tenant and a reference.
func list[Row any](s *service, w http.ResponseWriter, r *http.Request, query string) error {
	reference := r.URL.Query().Get("reference")
	if !validName(reference) {
		return problem(w, http.StatusBadRequest, "invalid_request")
	}
	rows, err := s.pool.Query(r.Context(), query, s.tenants.of(r), reference)
	if err != nil {
		return err
	}
	items, err := pgx.CollectRows(rows, pgx.RowToStructByPos[Row])
	if err != nil {
		return err
	}
	return respond(w, http.StatusOK, map[string]any{"items": items})
}
