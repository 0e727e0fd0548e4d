package main

import (
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/mattn/go-isatty"
	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// republishFlags are shared by republish and recover.
type republishFlags struct {
	database library.Database
	broker   library.Broker
	options  outbox.RepublishOptions
	since    string
	topics   []string
	events   atomic.Int64
}

func (f *republishFlags) add(c *cobra.Command) {
	outboxFlags(c, &f.database)
	c.Flags().StringVar(&f.broker.Address, "brokers", "", "publish to the Kafka brokers at `HOST:PORT,…`, with the TLS and SASL settings of validate")
	c.Flags().StringArrayVar(&f.topics, "topic", nil, "for a table that is not the library's: the `[AGGREGATETYPE=]TOPIC` to which the connector routes rows; repeatable")
	c.Flags().StringVar(&f.since, "from", "", "publish the rows inserted from this `TIME` on, such as 2026-03-01T09:30:00Z or 2h (ago)")
	c.Flags().BoolVar(&f.options.AllowPruned, "allow-pruned", false, "publish the rows that are left, even if the pruner may have passed that time")
	aliasFlag(c, "brokers", "broker")
	aliasFlag(c, "from", "since")
}

func (f *republishFlags) resolve(a *app) (err error) {
	a.noCheck, f.broker.Environ, f.options.Progress = true, os.Getenv, f.events.Store
	if f.options.Topic, err = library.ParseRoutes(f.topics); err != nil {
		return err
	}
	if f.options.Since, err = topics.ParseTime(f.since, time.Now()); err == nil && f.broker.Address != "" {
		f.broker.Config, err = a.loadFor()
	}
	return err
}

func (f *republishFlags) progress(time.Duration) string {
	return fmt.Sprintf("%d events republished", f.events.Load())
}

func newOutboxRepublish(a *app) *cobra.Command {
	var f republishFlags
	c := &cobra.Command{
		Use:   "republish --from TIME",
		Short: "Publish the rows since a time again, in order",
		Long: `Publish the rows since a time again, in order.

This is for an outbox with change data capture, which keeps published rows. Records
get the topic, key, partition and id header that the connector gives them, and
consumers skip the repeats. Give a time before the first event that the topic may
lack, by more than the longest transaction. A time that is too early only repeats
events. Nothing is published if the pruner may have passed it.`,
		Example: "  evctl outbox republish --database postgres://ledger@localhost/ledger --brokers localhost:9092 --from 2026-03-01T09:30:00Z",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if f.since == "" {
				return usage("give a time before the first event that the topic may lack", "--from is missing")
			}
			if err := f.resolve(a); err != nil {
				return err
			}
			done := a.showing(f.progress)
			events, err := f.database.Republish(cmd.Context(), f.broker, f.options)
			if done(); err == nil {
				fmt.Fprintf(a.stdout, "events republished since %s: %d\n", f.options.Since.UTC().Format(time.RFC3339), events)
			}
			return err
		},
	}
	f.add(c)
	return c
}

func newOutboxRecover(a *app) *cobra.Command {
	var f republishFlags
	var options outbox.RecoverOptions
	var yes bool
	c := &cobra.Command{
		Use:   "recover",
		Short: "Recover from a lost replication slot, or take over on a promoted standby",
		Long: `Recover from a lost replication slot, or take over on a promoted standby.

Stop the connector first. The command prints its plan and asks for a confirmation.
Then it closes writes (with --epoch), creates the slot, republishes the rows from
the time --from on, and opens writes in the new epoch. Start the connector only after it has
succeeded. If it is interrupted, run it again: the database remembers the plan.

With a slot, --from must be before the connector first failed. A time that is too
early only repeats events; one that is too late leaves a gap.`,
		Example: `  evctl outbox recover --database postgres://ledger@localhost/ledger --brokers localhost:9092 --slot ledger_outbox --from 6h
  evctl outbox recover --database postgres://ledger@promoted/ledger --brokers localhost:9092 --slot ledger_outbox --from 6h --epoch 2
  evctl outbox recover --database postgres://orders@promoted/orders --relay --epoch 2 --yes`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := f.resolve(a); err != nil {
				return err
			}
			var plan outbox.Plan
			done := func() {}
			options.RepublishOptions = f.options
			options.Confirm = func(p outbox.Plan) (err error) {
				plan = p
				if library.WritePlan(a.stdout, p); !yes {
					err = library.Confirm(a.keyboard(), a.stderr)
				}
				done = a.showing(f.progress)
				return err
			}
			err := f.database.Recover(cmd.Context(), f.broker, options)
			if done(); err == nil {
				library.WriteRecovered(a.stdout, plan, f.events.Load())
			}
			return err
		},
	}
	f.add(c)
	c.Flags().BoolVar(&options.Skip, "skip", false, "let a later --from replace the time of an unfinished recovery, and give up the events between")
	c.Flags().StringVar(&options.Slot, "slot", "", "the `NAME` of the connector's replication slot")
	c.Flags().BoolVar(&options.Relay, "relay", false, "a relay publishes the outbox, so only the epoch changes")
	c.Flags().Int64Var(&options.Epoch, "epoch", 0, "after a failover: the epoch `N` in which the promoted standby is to write")
	c.Flags().BoolVarP(&yes, "yes", "y", false, "confirm the plan without a question")
	return c
}

// keyboard returns standard input if it is a terminal, or else nil.
func (a *app) keyboard() io.Reader {
	if f, ok := a.stdin.(*os.File); ok && isatty.IsTerminal(f.Fd()) {
		return f
	}
	return nil
}
