package main

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/app/upkeep"
)

func newOutboxPartitions(a *app) *cobra.Command {
	var database library.Database
	var options upkeep.Options
	var ahead, retention time.Duration
	var slots []string
	c := &cobra.Command{
		Use:   "partitions",
		Short: "Create the coming partitions of an outbox, and drop the old ones",
		Long: `Create the coming partitions of an outbox, and drop the old ones.

This is for a service's own table that is partitioned by created_at: hourly with a
relay, daily with a connector. After its retention, a partition is dropped unless
it has a row for the relay, a logical slot of the database is behind, the named
slot is inactive, or an open transaction may write to it. What cannot be checked
keeps the partition too. Once a run has seen the named slot missing or lost, no
partition is dropped until evctl outbox recover has finished. If the slot may be
new since the last run, as after a failover or a crash, recover too, or confirm
with --confirm-slot that no event was skipped.

The exit code is 1 if a partition stays beyond its retention or the run records a
recovery, 2 if the table is refused, and 3 if the run fails. Several hosts may run
the command at once.`,
		Example: `  evctl outbox partitions --database postgres://orders@localhost/orders --dry-run
  evctl outbox partitions --database postgres://ledger@localhost/ledger --slot ledger_outbox`,
		Args: takes(0, 0),
		RunE: func(cmd *cobra.Command, _ []string) error {
			a.noCheck = true
			if len(slots) > 1 {
				return usage("name the slot of the connector that publishes the outbox; a drop waits for the other slots too", "only one slot can be named, but --slot is given %d times", len(slots))
			}
			options.Slot = cmp.Or(slots...)
			if cmd.Flags().Changed("ahead") {
				options.Ahead = &ahead
			}
			if cmd.Flags().Changed("retention") {
				options.Retention = &retention
			}
			done := a.showing(func(time.Duration) string { return "checking the partitions" })
			report, err := database.KeepUp(cmd.Context(), options)
			done()
			if errors.Is(err, upkeep.ErrBusy) {
				fmt.Fprintln(a.stderr, "evctl:", err)
				err = nil
			}
			if a.quiet {
				report = report.Findings()
			}
			for _, note := range report.Notes() {
				fmt.Fprintln(a.stderr, "evctl:", note)
			}
			err = cmp.Or(err, report.Write(a.stdout))
			if err == nil && report.Overdue() {
				return errFindings
			}
			return err
		},
	}
	outboxFlags(c, &database)
	flags := c.Flags()
	flags.StringArrayVar(&slots, "slot", nil, "a connector publishes the outbox from the replication slot `NAME`")
	flags.DurationVar(&ahead, "ahead", 0, "create partitions for this `DURATION` from now (default: 24h with a relay, 168h with a slot)")
	flags.DurationVar(&retention, "retention", 0, "keep a partition for this `DURATION` after its end (default: 1h with a relay, 72h with a slot)")
	flags.DurationVar(&options.LockTimeout, "lock-timeout", 3*time.Second, "hold up writers for at most this `DURATION`")
	flags.DurationVar(&options.SlotTimeout, "slot-timeout", 2*time.Minute, "wait at most this `DURATION` for the slots to confirm the rows")
	flags.StringVar(&options.ConfirmSlot, "confirm-slot", "", "confirm that the slot has skipped no event, with the `ID` that a run has printed")
	flags.BoolVar(&options.DryRun, "dry-run", false, "print what would be done, and change nothing")
	return c
}
