package upkeep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/pavedroad/outbox"
)

// A slotStatus is what a run has learnt by comparing the slot with the table's record.
type slotStatus struct {
	recovery     string // why the run has recorded a recovery, or why a doubt stands; with the way out
	advice       string // how the slot can get a mark
	reader       int    // the process that read the slot at the comparison
	isFirst      bool   // there was no sighting to compare with
	hasNewReader bool   // the connector has restarted since the last run
	isInDoubt    bool   // the slot may be new
	isConfirmed  bool   // the run has ended a doubt
}

// RememberSlot records the slot that a recovery has left, so that the next run notices a further new one.
// It does nothing for a table that [Run] refuses, or beside a run, which records the slot itself.
func RememberSlot(ctx context.Context, pool *pgxpool.Pool, schema, slot string) error {
	table, err := findTable(ctx, pool, schema)
	if err == nil {
		err = job{Options: Options{Slot: slot, LockTimeout: 3 * time.Second}, pool: pool, table: table}.watchSlot(ctx, &slotStatus{})
	}
	if errors.Is(err, outbox.ErrRefused) || errors.Is(err, ErrBusy) {
		return nil
	}
	return err
}

// watchSlot records a pending recovery unless the slot is the one that the last run saw: a new slot skips the events before it.
func (j job) watchSlot(ctx context.Context, status *slotStatus) error {
	if !j.table.captured {
		return nil
	}
	for {
		updated := *status
		switch err := j.updateRecord(ctx, &updated); {
		case err == nil:
			*status = updated
			return nil
		case errors.Is(err, ErrBusy):
			return err
		case !errors.Is(err, errRecordChanged):
			return fmt.Errorf("recording slot %s in the comment of %s: %w", j.Slot, j.table, err)
		}
	}
}

func (j job) updateRecord(ctx context.Context, status *slotStatus) error {
	tx, err := j.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	old, _, err := readRecord(ctx, tx, j.table.oid)
	if err != nil || old.Pending && old.Doubt == (doubt{}) { // only a recovery ends that state
		return err
	}
	next, err := j.nextRecord(ctx, tx, old, status)
	if err != nil || j.DryRun {
		return err
	}
	if next != old {
		err = j.table.replaceRecord(ctx, tx, old, next)
	}
	if err == nil && !next.Pending {
		err = j.table.keepTrusted(ctx, tx, next.Seen)
	}
	if isRefresh := !old.Pending && !next.Pending && !status.isFirst; isRefresh && gaveWay(err) {
		return ctx.Err() // the earlier sighting still serves
	}
	if err != nil {
		return err
	}
	return tx.Commit(ctx)
}

func (j job) nextRecord(ctx context.Context, tx pgx.Tx, r record, status *slotStatus) (record, error) {
	isBeingSetUp := !j.table.hadPartitions // so the table has no event to lose
	now, err := j.sight(ctx, tx)
	if err != nil || now == nil && isBeingSetUp {
		return r, err
	}
	if now == nil {
		status.recovery = "slot " + j.Slot + " is missing or lost; no partition is dropped until evctl outbox recover has finished; " +
			"if --slot is only mistyped, remove the table's comment from " + recordPrefix + "on"
		return record{Pending: true}, nil
	}
	if r == (record{}) {
		if r.Seen, err = j.table.lastTrusted(ctx, tx); err != nil {
			return r, err
		}
	}
	status.hasNewReader = status.hasNewReader || now.Reader != r.Seen.Reader
	switch cause := now.difference(r.Seen); {
	case r.Seen == (sighting{}), isBeingSetUp:
		status.isFirst = true
	case cause != "":
		at := time.Now().UTC()
		r = record{Pending: true, Doubt: cmp.Or(r.Doubt, doubt{Cause: cause, Since: stamp(at)})}
		r.Doubt.ID = at.Format("20060102T150405.000Z")
	case r.Pending && r.Doubt.ID == j.ConfirmSlot:
		r = record{}
		status.isConfirmed = true
	}
	if r.Pending {
		status.isInDoubt = true
		status.recovery = j.describe(r.Doubt)
	}
	status.reader = now.Reader
	status.advice, err = j.mark(ctx, tx, now)
	r.Seen = *now
	return r, err
}

// describe gives the flag instead of a whole command, which would lack the job's --retention, and so might drop more.
func (j job) describe(d doubt) string {
	text := fmt.Sprintf("slot %s may be new, and may have skipped events: %s; no partition is dropped until evctl outbox recover has finished", j.Slot, d.Cause)
	if j.DryRun { // the id may not be stored
		return text
	}
	return text + "; if the connector's log shows no new slot since the last run before " + d.Since + ", confirm instead that nothing was skipped: " +
		"repeat this evctl outbox partitions command with --confirm-slot " + d.ID
}
