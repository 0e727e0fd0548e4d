// Package upkeep creates and drops the time partitions of a service's own outbox table.
package upkeep

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/pavedroad/outbox"
)

// Options configure a run.
type Options struct {
	Slot        string         // the connector's replication slot; a table for change data capture needs it
	Ahead       *time.Duration // how far partitions reach into the future; nil means the layout's default
	Retention   *time.Duration // how long a partition stays after its end; nil means the layout's default
	LockTimeout time.Duration  // how long writers may wait for a run
	SlotTimeout time.Duration  // how long a run waits for the slots
	ConfirmSlot string         // the id of a doubt about the slot, which the operator has found to be groundless
	DryRun      bool
}

// ErrBusy means that another run is at work on the table, and does what is left.
var ErrBusy = errors.New("another run is keeping up this outbox")

// A job is one run on one table.
type job struct {
	Options
	pool  *pgxpool.Pool
	table table
	slot  slotStatus // as it was before the drop
}

// Run creates the missing partitions, and then drops the expired ones that nothing holds.
// The schema is named as in SQL, and may be empty. The report is valid even with an error.
func Run(ctx context.Context, pool *pgxpool.Pool, schema string, options Options) (Report, error) {
	report := Report{dryRun: options.DryRun}
	if err := options.check(); err != nil {
		return report, err
	}
	table, err := findTable(ctx, pool, schema)
	if err != nil {
		return report, err
	}
	j := job{Options: options, pool: pool, table: table}
	if err := j.checkPublisher(); err != nil {
		return report, err
	}
	if report.created, err = j.create(ctx); err != nil {
		return report, err
	}
	if err := j.watchSlot(ctx, &report.slot); err != nil {
		return report, err
	}
	j.slot = report.slot
	if report.verdicts, err = j.drop(ctx); err != nil {
		return report, err
	}
	err = j.watchSlot(ctx, &report.slot) // the slot may have gone while the drop waited
	return report, err
}

func (o Options) check() error {
	negative := func(d *time.Duration) bool { return d != nil && *d < 0 }
	switch {
	case negative(o.Ahead), negative(o.Retention), negative(&o.SlotTimeout):
		return refuse("--ahead, --retention and --slot-timeout must not be negative")
	case o.LockTimeout < time.Millisecond: // PostgreSQL reads 0 as no limit
		return refuse("--lock-timeout must be at least 1ms")
	}
	return nil
}

// checkPublisher never guesses the slot: the server does not record which publication a slot reads.
func (j job) checkPublisher() error {
	switch captured := j.table.captured; {
	case captured && j.Slot == "":
		return refuse("%s has the columns for change data capture; name its connector's replication slot with --slot", j.table)
	case !captured && j.Slot != "":
		return refuse("%s has the columns for a relay; leave out --slot", j.table)
	}
	return nil
}

const (
	// The bounds of partitions are read as text. With row_security off, a policy fails a query instead of hiding rows.
	// The idle time-out frees the locks of a host that has frozen.
	configure = `SELECT set_config(name, value, true) FROM (VALUES ('TimeZone', 'UTC'), ('DateStyle', 'ISO'), ('row_security', 'off'),
		('lock_timeout', $1::text), ('idle_in_transaction_session_timeout', $2::text)) AS s (name, value)`

	lockClass = 0x70617274 // of the advisory lock that keeps runs apart
)

// begin starts a transaction that has the table to itself among runs. It is read committed
// whatever the role's default, so that a check sees each row that was committed before its lock.
func (j job) begin(ctx context.Context) (pgx.Tx, error) {
	tx, err := j.pool.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.ReadCommitted})
	if err != nil {
		return nil, err
	}
	_, err = tx.Exec(ctx, configure, milliseconds(j.LockTimeout), milliseconds(j.LockTimeout+time.Second))
	if err == nil && !j.DryRun {
		err = j.claim(ctx, tx)
	}
	if err != nil {
		tx.Rollback(ctx)
		return nil, err
	}
	return tx, nil
}

func (j job) claim(ctx context.Context, tx pgx.Tx) error {
	var free bool
	err := tx.QueryRow(ctx, `SELECT pg_try_advisory_xact_lock($1::int, $2::oid::int)`, lockClass, j.table.oid).Scan(&free)
	if err == nil && !free {
		return ErrBusy
	}
	return err
}

func milliseconds(d time.Duration) string { return fmt.Sprint(d.Milliseconds()) }

func refuse(format string, args ...any) error {
	return fmt.Errorf("%w: %s", outbox.ErrRefused, fmt.Sprintf(format, args...))
}
