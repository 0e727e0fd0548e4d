package main

import (
	"context"
	"database/sql"
	"embed"
	"encoding/json"
	"io/fs"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

//go:embed schemas
var schemas embed.FS

// newConsumer returns a consumer that ships each paid order once. An event that does not match
// the embedded schemas becomes a dead letter.
func newConsumer(ctx context.Context, db *sql.DB) (*inbox.Consumer[*sql.Tx], error) {
	dir, err := fs.Sub(schemas, "schemas")
	if err != nil {
		return nil, err
	}
	source, err := envelope.FromFS(dir)
	if err != nil {
		return nil, err
	}
	validator, err := envelope.NewValidator(ctx, source, envelope.Options{Registry: "events", Version: 2})
	if err != nil {
		return nil, err
	}
	options := inbox.Options{Name: "fulfillment", Types: []string{"order.paid"}, Validator: validator, TooOld: inbox.StopTooOld}
	return inbox.New(pavedroad.FromSQL(db), options, ship), nil
}

// ship runs in the transaction that records the event's id, so it needs no check for duplicates.
func ship(ctx context.Context, tx *sql.Tx, e *envelope.Envelope) error {
	var paid struct {
		OrderID  string `json:"order_id"`
		SKU      string `json:"sku"`
		Quantity int64  `json:"quantity"`
	}
	if err := json.Unmarshal(e.Payload, &paid); err != nil {
		return inbox.Permanent(err)
	}
	_, err := tx.ExecContext(ctx, `INSERT INTO shipments (order_id, sku, quantity) VALUES ($1, $2, $3)`, paid.OrderID, paid.SKU, paid.Quantity)
	return err
}
