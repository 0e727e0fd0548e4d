package main

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func newOutbox(a *app) *cobra.Command {
	c := &cobra.Command{
		Use:     "outbox",
		Short:   "Monitor an outbox, keep up its partitions, and recover it",
		Example: "  evctl outbox status --database postgres://ledger@localhost/ledger",
		Args:    noSuchCommand,
		RunE:    func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	c.AddCommand(newOutboxStatus(a), newOutboxPartitions(a), newOutboxRepublish(a), newOutboxFence(a), newOutboxRecover(a))
	return c
}

func outboxFlags(c *cobra.Command, d *library.Database) {
	c.Flags().StringVar(&d.URL, "database", "", "the postgres:// `URL` of the outbox's database; the password may be in $PGPASSWORD")
	c.Flags().StringVar(&d.Schema, "schema", "", "the schema `NAME` of the outbox, if several have one")
}

func newOutboxStatus(a *app) *cobra.Command {
	var database library.Database
	var options outbox.InspectOptions
	var format, failOn string
	formats, severities := []string{"text", "json"}, []string{"error", "warning"}
	c := &cobra.Command{
		Use:   "status",
		Short: "Check the oldest row, dead letters, replication slots and the heartbeat",
		Long: `Check the oldest row, dead letters, replication slots and the heartbeat.

The exit code is 1 if a check fails, and 3 if the database does not answer. Errors
are an unpublished row or a heartbeat older than 60 s, a dead letter, a connector's
slot that is missing, lost or inactive, a slot that retains 25 GB, closed writes
and an unfinished recovery. Warnings are 5 GB, and no max_slot_wal_keep_size.

Without --slot or --relay, a connector is assumed if a publication has the outbox.`,
		Example: `  evctl outbox status --database postgres://orders@localhost/orders --relay
  evctl outbox status --database postgres://ledger@localhost/ledger --slot ledger_outbox --format json`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cmp.Or(among("format", format, formats), among("fail-on", failOn, severities)); err != nil {
				return err
			}
			checks, err := database.Inspect(cmd.Context(), options)
			if err == nil {
				err = library.WriteChecks(a.stdout, checks, format == "json")
			}
			if err == nil && slices.ContainsFunc(checks, func(c outbox.Check) bool { return c.Severity == evctl.Error || c.Severity.String() == failOn }) {
				return errFindings
			}
			return err
		},
	}
	outboxFlags(c, &database)
	c.Flags().StringVar(&options.Slot, "slot", "", "a connector publishes the outbox from the replication slot `NAME`")
	c.Flags().BoolVar(&options.Relay, "relay", false, "a relay publishes the outbox")
	c.Flags().StringVar(&options.Heartbeat, "heartbeat", "cdc_heartbeat", "the `TABLE` into which the connector writes its heartbeat")
	c.Flags().StringVarP(&format, "format", "f", "text", "output `FORMAT`: text or json")
	c.Flags().StringVar(&failOn, "fail-on", "error", "lowest `SEVERITY` that fails: error or warning")
	complete(c, "format", fixed(formats...))
	complete(c, "fail-on", fixed(severities...))
	return c
}

func newOutboxFence(a *app) *cobra.Command {
	var database library.Database
	var epoch int64
	c := &cobra.Command{
		Use:   "fence --epoch N",
		Short: "Close an old primary to the events of any client",
		Long: `Close an old primary to the events of any client.

Run it on the old primary, with the new primary's epoch: each transaction that
writes an event then fails there, whatever the event's epoch. On a promoted standby
use evctl outbox recover, which starts the new epoch and refuses the older ones.`,
		Example: "  evctl outbox fence --database postgres://ledger@old-primary/ledger --epoch 2",
		Args:    takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.noCheck = true
			if !cmd.Flags().Changed("epoch") {
				return usage("give the epoch of the new primary", "--epoch is missing")
			}
			err := database.Fence(cmd.Context(), epoch)
			if err == nil {
				fmt.Fprintf(a.stdout, "fenced at epoch %d: the writes of this database are closed\n", epoch)
			}
			return err
		},
	}
	outboxFlags(c, &database)
	c.Flags().Int64Var(&epoch, "epoch", 0, "the epoch `N` of the new primary")
	return c
}
