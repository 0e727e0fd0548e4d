// Command fulfillment makes one shipment for each paid order on orders.events.
package main

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	_ "github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

var errUsage = errors.New("usage: DATABASE_URL=postgres://... fulfillment")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Getenv("DATABASE_URL")); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, url string) error {
	if url == "" || len(os.Args) > 1 {
		return errUsage
	}
	db, err := sql.Open("pgx", url)
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxOpenConns(8)
	db.SetMaxIdleConns(8)
	if err := migrate(ctx, db); err != nil {
		return err
	}
	consumer, err := newConsumer(ctx, db)
	if err != nil {
		return err
	}
	return consume(ctx, db, consumer)
}

func consume(ctx context.Context, db *sql.DB, consumer *inbox.Consumer[*sql.Tx]) error {
	kafka := franz.ConsumeOptions{
		Brokers: strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ","),
		Group:   "fulfillment",
		Topics:  []string{"orders.events"},
		Timeout: 20 * time.Second,
		Metrics: new(franz.Metrics),
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return franz.Consume(ctx, kafka, consumer.Handle) })
	group.Go(func() error { return consumer.Run(ctx) }) // prunes old event ids
	group.Go(func() error {
		return serve(ctx, cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8081"), routes(db, consumer, kafka.Metrics))
	})
	return group.Wait()
}
