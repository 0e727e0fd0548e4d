// Command fulfillment makes one shipment for each paid order on orders.events.
package main

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"

	_ "github.com/jackc/pgx/v5/stdlib"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/inbox"
)

var errUsage = errors.New("usage: DATABASE_URL=postgres://... fulfillment [dead-letters | replay ID]")

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Getenv("DATABASE_URL"), os.Args[1:], os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, url string, args []string, stdout io.Writer) error {
	if url == "" {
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

	switch {
	case len(args) == 0:
		return consume(ctx, db, consumer)
	case len(args) == 1 && args[0] == "dead-letters":
		return printDeadLetters(ctx, consumer, stdout)
	case len(args) == 2 && args[0] == "replay":
		if id, err := strconv.ParseInt(args[1], 10, 64); err == nil {
			return consumer.Replay(ctx, id)
		}
	}
	return errUsage
}

func consume(ctx context.Context, db *sql.DB, consumer *inbox.Consumer[*sql.Tx]) error {
	kafka := franz.ConsumeOptions{
		Brokers: strings.Split(cmp.Or(os.Getenv("KAFKA_BROKERS"), "127.0.0.1:9092"), ","),
		Group:   "fulfillment",
		Topics:  []string{"orders.events"},
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return franz.Consume(ctx, kafka, consumer.Handle) })
	group.Go(func() error { return consumer.Run(ctx) }) // prunes old event ids
	group.Go(func() error { return serve(ctx, cmp.Or(os.Getenv("LISTEN"), "127.0.0.1:8081"), routes(db, consumer)) })
	return group.Wait()
}

// printDeadLetters writes one JSON object per line.
func printDeadLetters(ctx context.Context, consumer *inbox.Consumer[*sql.Tx], w io.Writer) error {
	for after := int64(0); ; {
		letters, err := consumer.DeadLetters(ctx, after, 100)
		if err != nil || len(letters) == 0 {
			return err
		}
		for _, letter := range letters {
			if err := json.NewEncoder(w).Encode(letter); err != nil {
				return err
			}
			after = letter.ID
		}
	}
}
