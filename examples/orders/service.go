package main

import (
	"context"
	"embed"
	"io/fs"
	"net/http"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/outbox"
	"github.com/evctl/evctl/pavedroad/pavedroadprom"
)

type service struct {
	config
	pool   *pgxpool.Pool
	keys   *idempotency.Middleware[pgx.Tx]
	outbox *outbox.Outbox[pgx.Tx]
	routes *http.ServeMux
}

func newService(pool *pgxpool.Pool, box *outbox.Outbox[pgx.Tx], metrics prometheus.Registerer, c config) *service {
	mux := http.NewServeMux()
	keys := idempotency.New(pavedroad.FromPGX(pool), idempotency.Options{
		Tenant: c.tenants.of, Routes: mux, Lease: c.lease, MaxAttempts: 12,
	})
	metrics.MustRegister(pavedroadprom.NewCollector(keys))

	s := &service{config: c, pool: pool, keys: keys, outbox: box, routes: mux}
	mux.Handle("POST /orders", keys.Handle("place-order", s.placeOrder))
	mux.Handle("POST /orders/{order_id}/payment", keys.Handle("pay-order", s.payOrder))
	// Two routes with one operation's name share their keys, so a key has one effect on the two.
	mux.Handle("POST /v1/orders", keys.Handle("place-order", s.placeOrder))
	mux.Handle("POST /v1/orders/{order_id}/pay", keys.Handle("pay-order", s.payOrder))
	mux.Handle("GET /operations/{key}", keys.Lookup())
	mux.Handle("GET /orders", handler(s.listOrders))
	mux.Handle("GET /payments", handler(s.listPayments))
	return s
}

//go:embed schemas
var schemas embed.FS

// newOutbox returns an outbox that accepts only events that match the embedded schemas.
func newOutbox(ctx context.Context, pool *pgxpool.Pool) (*outbox.Outbox[pgx.Tx], error) {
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
	return outbox.New(pavedroad.FromPGX(pool), validator), nil
}

func newMetrics(box *outbox.Outbox[pgx.Tx]) *prometheus.Registry {
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(pavedroadprom.NewCollector(box))
	return metrics
}
