// Command ledger moves money between accounts, and publishes an event for each entry.
//
//	ledger          the API and the relay
//	ledger serve    the API alone; Debezium or another process publishes
//	ledger relay    the relay alone
//	ledger prune    with Debezium only: deletes old rows of the outbox
package main

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"io/fs"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/outbox"
	"github.com/evctl/evctl/pavedroad/pavedroadprom"
)

//go:embed schemas
var schemas embed.FS

type service struct {
	pool   *pgxpool.Pool
	keys   *idempotency.Middleware[pgx.Tx]
	outbox *outbox.Outbox[pgx.Tx]
	region string
	routes http.Handler // without authentication
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, strings.Join(os.Args[1:], " ")); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, mode string) error {
	if mode != "" && mode != "serve" && mode != "relay" && mode != "prune" || os.Getenv("DATABASE_URL") == "" {
		return errors.New("usage: DATABASE_URL=postgres://… ledger [serve|relay|prune]")
	}
	lease, err := time.ParseDuration(cmp.Or(os.Getenv("IDEMPOTENCY_LEASE"), "30s"))
	if err != nil || lease <= 0 {
		return errors.New("IDEMPOTENCY_LEASE must be a positive duration, such as 30s")
	}
	validator, err := newValidator(ctx)
	if err != nil {
		return err
	}
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := migrate(ctx, pool); err != nil {
		return err
	}

	db, api := pavedroad.FromPGX(pool), http.NewServeMux()
	s := &service{
		pool:   pool,
		keys:   idempotency.New(db, idempotency.Options{Tenant: tenantOf, Routes: api, Lease: lease, MaxAttempts: 12, CacheBytes: 16 << 20}),
		outbox: outbox.New(db, validator),
		region: cmp.Or(os.Getenv("REGION"), "us-east-1"),
	}
	s.route(api)

	metrics := prometheus.NewRegistry()
	metrics.MustRegister(pavedroadprom.NewCollector(s.keys))
	s.registerGauges(ctx, metrics)
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		if err := pool.Ping(r.Context()); err != nil {
			fail(w, r, err)
		}
	})

	tasks, ctx := errgroup.WithContext(ctx)
	if mode == "" || mode == "serve" {
		mux.Handle("/", authenticate(os.Getenv("API_TOKENS"), api))
		tasks.Go(func() error { return s.keys.Run(ctx) })
	}
	if mode == "" || mode == "relay" {
		tasks.Go(func() error { return relay(ctx, pool) })
	}
	if mode == "prune" {
		tasks.Go(func() error { return outbox.NewPruner(db, outbox.PrunerOptions{}).Run(ctx) })
	}
	tasks.Go(func() error { return listen(ctx, cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8082"), mux) })
	return tasks.Wait()
}

// route gives both routes of a transfer one operation's name, so a key has one effect on the two.
func (s *service) route(api *http.ServeMux) {
	s.routes = api
	api.Handle("POST /accounts", s.keys.Handle("open-account", s.openAccount))
	api.Handle("POST /transfers", s.keys.Handle("create-transfer", s.createTransfer))
	api.Handle("POST /v1/transfers", s.keys.Handle("create-transfer", s.createTransfer))
	api.Handle("POST /v1/transfer-batches", s.keys.Handle("create-batch", s.createBatch))
	api.Handle("GET /operations/{key}", s.keys.Lookup())
	api.HandleFunc("GET /accounts", s.listAccounts)
	api.HandleFunc("GET /accounts/{account}/entries", s.listEntries)
	api.HandleFunc("GET /transfers", s.listTransfers)
}

func newValidator(ctx context.Context) (*envelope.Validator, error) {
	dir, err := fs.Sub(schemas, "schemas")
	if err != nil {
		return nil, err
	}
	source, err := envelope.FromFS(dir)
	if err != nil {
		return nil, err
	}
	return envelope.NewValidator(ctx, source, envelope.Options{Version: 2})
}

// relay has a pool of its own, so that a slow broker takes no connection from the API.
func relay(ctx context.Context, like *pgxpool.Pool) error {
	pool, err := pgxpool.NewWithConfig(ctx, like.Config())
	if err != nil {
		return err
	}
	defer pool.Close()
	publisher, err := franz.NewPublisher(kgo.SeedBrokers(strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ",")...))
	if err != nil {
		return err
	}
	defer publisher.Close()
	return outbox.NewRelay(pavedroad.FromPGX(pool), publisher, outbox.RelayOptions{}).Run(ctx)
}

// listen serves until ctx ends, and then waits for running requests.
func listen(ctx context.Context, address string, handler http.Handler) error {
	server := &http.Server{Addr: address, Handler: handler, ReadTimeout: 10 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		return server.Shutdown(context.WithoutCancel(ctx))
	}
}
