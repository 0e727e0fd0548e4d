// Command billing charges a fee for each entry that takes money out of a ledger account.
//
//	billing                 consumes ledger.entries
//	billing reconcile       compares billing with the ledger; exits with 1 if they differ
//	billing dead-letters    prints the events that are not applied
//	billing replay ID       applies a dead letter, and then the events parked behind it
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"os/signal"
	"strconv"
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

const usage = "usage: DATABASE_URL=postgres://… billing [reconcile | dead-letters | replay ID]"

type service struct {
	pool     *pgxpool.Pool
	consumer *inbox.Consumer[pgx.Tx]
	ledger   ledgerAPI
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string) error {
	if os.Getenv("DATABASE_URL") == "" {
		return errors.New(usage)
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
		return s.serve(ctx)
	case len(args) == 1 && args[0] == "reconcile":
		return s.printDifferences(ctx)
	case len(args) == 1 && args[0] == "dead-letters":
		return s.printDeadLetters(ctx)
	case len(args) == 2 && args[0] == "replay":
		if id, err := strconv.ParseInt(args[1], 10, 64); err == nil {
			return consumer.Replay(ctx, id)
		}
	}
	return errors.New(usage)
}

func (s *service) serve(ctx context.Context) error {
	metrics := prometheus.NewRegistry()
	metrics.MustRegister(pavedroadprom.NewCollector(s.consumer))
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(metrics, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /fees/{account}", s.showFees)
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, r *http.Request) {
		if s.pool.Ping(r.Context()) != nil {
			http.Error(w, "no database", http.StatusServiceUnavailable)
		}
	})
	server := &http.Server{Addr: cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8083"), Handler: mux, ReadTimeout: 10 * time.Second}

	tasks, ctx := errgroup.WithContext(ctx)
	tasks.Go(func() error {
		brokers := strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ",")
		return franz.Consume(ctx, franz.ConsumeOptions{Brokers: brokers, Group: "billing", Topics: []string{topic}}, s.consumer.Handle)
	})
	tasks.Go(func() error { return s.consumer.Run(ctx) })
	if os.Getenv("LEDGER_TOKENS") != "" {
		tasks.Go(func() error { return s.reconcileEvery(ctx, 10*time.Minute, metrics) })
	}
	tasks.Go(func() error {
		context.AfterFunc(ctx, func() { server.Close() })
		if err := server.ListenAndServe(); !errors.Is(err, http.ErrServerClosed) {
			return err
		}
		return nil
	})
	return tasks.Wait()
}

func (s *service) printDifferences(ctx context.Context) error {
	differences, err := reconcile(ctx, s.pool, s.ledger)
	if err != nil || len(differences) == 0 {
		return err
	}
	fmt.Println(strings.Join(differences, "\n"))
	return errors.New("billing differs from the ledger")
}

func (s *service) printDeadLetters(ctx context.Context) error {
	for after := int64(0); ; {
		letters, err := s.consumer.DeadLetters(ctx, after, 500)
		if err != nil || len(letters) == 0 {
			return err
		}
		for _, letter := range letters {
			if err := json.NewEncoder(os.Stdout).Encode(letter); err != nil {
				return err
			}
			after = letter.ID
		}
	}
}
