// Command orders places orders and takes their payments. A repeated request has one effect,
// and each change of an order is published to orders.events.
package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, strings.Join(os.Args[1:], " ")); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, role string) error {
	if role != "" && role != "serve" && role != "relay" || os.Getenv("DATABASE_URL") == "" {
		return errors.New("usage: DATABASE_URL=postgres://... orders [serve|relay]")
	}
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := migrate(ctx, pool); err != nil {
		return err
	}
	box, err := newOutbox(ctx, pool)
	if err != nil {
		return err
	}

	mux := http.NewServeMux()
	mux.HandleFunc("GET /healthz", func(http.ResponseWriter, *http.Request) {})
	metrics := newMetrics(box)
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	group, ctx := errgroup.WithContext(ctx)

	if role != "relay" {
		c, err := readConfig()
		if err != nil {
			return err
		}
		s := newService(pool, box, metrics, c)
		mux.Handle("/", s.tenants.authenticate(s.routes))
		group.Go(func() error { return s.keys.Run(ctx) }) // finishes stuck payments and prunes old keys
	}
	if role != "serve" {
		brokers := strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ",")
		publisher, err := franz.NewPublisher(kgo.SeedBrokers(brokers...))
		if err != nil {
			return err
		}
		defer publisher.Close()
		relay := outbox.NewRelay(pavedroad.FromPGX(pool), publisher, outbox.RelayOptions{})
		group.Go(func() error { return relay.Run(ctx) })
	}
	group.Go(func() error { return serve(ctx, cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8080"), mux) })
	return group.Wait()
}

type config struct {
	tenants tenants
	vendor  vendor
	lease   time.Duration
}

func readConfig() (c config, err error) {
	if c.vendor = vendor(os.Getenv("PAYMENTS_URL")); c.vendor == "" {
		return c, errors.New("PAYMENTS_URL is not set")
	}
	lease := cmp.Or(os.Getenv("IDEMPOTENCY_LEASE"), "30s")
	if c.lease, err = time.ParseDuration(lease); err != nil || c.lease <= 0 {
		return c, fmt.Errorf("IDEMPOTENCY_LEASE is %q, want a duration such as 30s", lease)
	}
	c.tenants, err = parseTenants(os.Getenv("API_TOKENS"))
	return c, err
}

// serve answers requests until ctx ends, and then gives those in progress ten seconds.
func serve(ctx context.Context, address string, h http.Handler) error {
	server := &http.Server{Addr: address, Handler: h, ReadTimeout: 10 * time.Second}
	failed := make(chan error, 1)
	go func() { failed <- server.ListenAndServe() }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		return server.Shutdown(ctx)
	}
}
