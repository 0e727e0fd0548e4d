// Command billing charges a fee for each entry that takes money out of a ledger account.
//
//	billing                 consumes ledger.entries
//	billing rebuild TOPIC   consumes a replay topic instead
//	billing reconcile       compares billing with the ledger; exits with 1 if they differ
//
// Any failure has the exit code 3.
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

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
	"github.com/evctl/evctl/pavedroad/pavedroadprom"
)

const usage = "usage: DATABASE_URL=postgres://… billing [rebuild TOPIC | reconcile]"

var errDiffers = errors.New("billing differs from the ledger")

type service struct {
	pool     *pgxpool.Pool
	consumer *inbox.Consumer[pgx.Tx]
	ledger   ledgerAPI
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); errors.Is(err, errDiffers) {
		log.Fatal(err)
	} else if err != nil {
		log.Print(err)
		os.Exit(3)
	}
}

func run(ctx context.Context, args []string) error {
	if os.Getenv("DATABASE_URL") == "" {
		return errors.New(usage)
	}
	grace, err := time.ParseDuration(cmp.Or(os.Getenv("RECONCILE_GRACE"), "1m"))
	if err != nil || grace < 0 {
		return errors.New("RECONCILE_GRACE must be a duration, such as 1m")
	}
	pool, err := pgxpool.New(ctx, os.Getenv("DATABASE_URL"))
	if err != nil {
		return err
	}
	defer pool.Close()
	if err := migrate(ctx, pool); err != nil {
		return err
	}
	consumer, err := newConsumer(ctx, pool)
	if err != nil {
		return err
	}
	s := &service{pool, consumer, ledgerAPI{
		url:    cmp.Or(os.Getenv("LEDGER_URL"), "http://127.0.0.1:8082"),
		tokens: strings.Split(os.Getenv("LEDGER_TOKENS"), ","),
	}}
	switch {
	case len(args) == 0:
		return s.serve(ctx, grace)
	case len(args) == 2 && args[0] == "rebuild":
		return s.rebuild(ctx, args[1])
	case len(args) == 1 && args[0] == "reconcile":
		return s.printDifferences(ctx, grace)
	}
	return errors.New(usage)
}

// listen serves the routes until ctx ends.
func (s *service) listen(ctx context.Context, defaultAddress string, metrics *prometheus.Registry) error {
	metrics.MustRegister(pavedroadprom.NewCollector(s.consumer))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mountAdmin(mux, inbox.Admin(operators(os.Getenv("ADMIN_TOKENS")), s.consumer))
	mux.HandleFunc("GET /fees/{account}", s.showFees)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		if s.pool.Ping(r.Context()) != nil {
			http.Error(w, "no database", http.StatusServiceUnavailable)
		}
	})
	server := &http.Server{Addr: cmp.Or(os.Getenv("LISTEN"), defaultAddress), Handler: mux, ReadTimeout: 10 * time.Second}
	context.AfterFunc(ctx, func() { server.Close() })
	if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func (s *service) serve(ctx context.Context, grace time.Duration) error {
	metrics := prometheus.NewRegistry()
	kafka := franz.ConsumeOptions{Brokers: brokers(), Group: "billing", Topics: []string{topic}, Timeout: deliveryTimeout, Metrics: new(franz.Metrics)}
	metrics.MustRegister(pavedroadprom.NewCollector(kafka.Metrics))
	tasks, ctx := errgroup.WithContext(ctx)
	tasks.Go(func() error { return franz.ConsumeBatch(ctx, kafka, s.consumer.HandleBatch) })
	tasks.Go(func() error { return s.consumer.Run(ctx) })
	if os.Getenv("LEDGER_TOKENS") != "" {
		tasks.Go(func() error { return s.reconcileEvery(ctx, 10*time.Minute, grace, metrics) })
	}
	tasks.Go(func() error { return s.listen(ctx, "127.0.0.1:8083", metrics) })
	return tasks.Wait()
}

func (s *service) printDifferences(ctx context.Context, grace time.Duration) error {
	log.Printf("comparing with the ledger; entries that are on their way get %s to arrive", grace)
	differences, err := s.reconcile(ctx, grace)
	if err != nil || len(differences) == 0 {
		return err
	}
	fmt.Println(strings.Join(differences, "\n"))
	return errDiffers
}
