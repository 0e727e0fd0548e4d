package upkeep

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/outbox"
)

// captureFault returns the errors of evctl outbox status after which the rows may be needed again:
// no publication, a fence, an unfinished recovery, or a slot that is missing, lost or inactive.
func (j job) captureFault(ctx context.Context) (string, error) {
	if !j.table.captured {
		return "", nil
	}
	if j.slot.isInDoubt {
		return "slot " + j.Slot + " may be new", nil
	}
	db := pavedroad.FromPGX(j.pool).InSchema(j.table.schema)
	checks, err := outbox.Inspect(ctx, db, outbox.InspectOptions{Slot: j.Slot})
	var faults []string
	for _, c := range checks {
		switch {
		case c.Severity != evctl.Error:
		case c.Name == "slot" && c.Slot == j.Slot:
			faults = append(faults, "slot "+j.Slot+": "+c.Text)
		case c.Name == "publisher", c.Name == "epoch", c.Name == "recovery" && !(j.DryRun && j.slot.isConfirmed): // a dry run leaves the record pending
			faults = append(faults, c.Name+": "+c.Text)
		}
	}
	return strings.Join(faults, "; "), err
}

const (
	pollInterval = 200 * time.Millisecond

	selectBlocking = `SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))`
)

// awaitSlots keeps the candidates unless every logical slot of the database confirms the commit of each of their rows.
//
// A row's created_at does not show when it was committed. The share lock waits for the writers of the
// candidates and keeps new ones out, so each commit lies before the WAL position that is read next.
// That position is returned. The writers of other partitions go on meanwhile.
func (j job) awaitSlots(ctx context.Context, tx pgx.Tx, candidates verdicts) (position string, err error) {
	if !j.table.captured || len(candidates) == 0 {
		return "", nil
	}
	if !j.DryRun {
		if _, err := tx.Exec(ctx, `LOCK TABLE `+candidates.identifiers()+` IN SHARE MODE`); err != nil {
			return "", err
		}
	}
	if err := tx.QueryRow(ctx, `SELECT pg_current_wal_insert_lsn()::text`).Scan(&position); err != nil {
		return "", err
	}
	fault, err := j.pollSlots(ctx, tx, position)
	candidates.keep(fault)
	return position, err
}

// pollSlots gives up as soon as another session waits for this one.
func (j job) pollSlots(ctx context.Context, tx pgx.Tx, position string) (fault string, err error) {
	for deadline := time.Now().Add(j.SlotTimeout); ; {
		fault, behind, err := j.slotFault(ctx, tx, position)
		if !behind || time.Now().After(deadline) {
			return fault, err
		}
		var blocking bool
		if err := tx.QueryRow(ctx, selectBlocking).Scan(&blocking); err != nil {
			return "", err
		}
		if blocking {
			return "another session wants to change an expired partition, perhaps to add a late row", nil
		}
		if !sleep.For(ctx, min(pollInterval, j.LockTimeout/2)) {
			return "", ctx.Err()
		}
	}
}

// The server does not record which publication a slot reads, so none may filter the outbox.
// Only PostgreSQL 15 and later have rowfilter. With another reader, the slot may be new since the run has compared it.
const selectSlot = `SELECT ($2::text::pg_lsn - confirmed_flush_lsn)::bigint,
		(SELECT coalesce(bool_or(pubinsert) AND count(to_jsonb(t) ->> 'rowfilter') = 0, false)
			FROM pg_publication_tables t JOIN pg_publication USING (pubname) WHERE tablename = 'outbox' AND quote_ident(schemaname) = $3::text)
	FROM pg_replication_slots WHERE slot_name = $1::text AND database = current_database()
		AND active_pid = $4::int AND wal_status IN ('reserved', 'extended') AND confirmed_flush_lsn IS NOT NULL`

// slotFault is empty if every slot has confirmed a WAL position. Only a slot that is behind is worth waiting for.
func (j job) slotFault(ctx context.Context, tx pgx.Tx, position string) (fault string, behind bool, err error) {
	var lag int64
	var complete bool
	err = tx.QueryRow(ctx, selectSlot, j.Slot, position, j.table.schema, j.slot.reader).Scan(&lag, &complete)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return fmt.Sprintf("slot %s has stopped or is lost; see evctl outbox status", j.Slot), false, nil
	case err != nil:
		return "", false, err
	case !complete:
		return "a publication of the outbox has a row filter, or none publishes inserts", false, nil
	case lag > 0:
		return fmt.Sprintf("slot %s is behind by %d bytes after %s; check the connector and its heartbeat", j.Slot, lag, j.SlotTimeout), true, nil
	}
	return j.otherSlotFault(ctx, tx, position)
}

// Only a logical slot has a database. A slot that is being created has confirmed nothing.
const selectOtherSlot = `SELECT slot_name::text, wal_status IS NOT DISTINCT FROM 'lost' AS lost FROM pg_replication_slots
	WHERE database = current_database() AND coalesce(confirmed_flush_lsn, '0/0') < $1::text::pg_lsn ORDER BY lost DESC, slot_name LIMIT 1`

// otherSlotFault takes each logical slot of the database as a reader of the outbox.
// Such a slot need not be active: its reader may poll.
func (j job) otherSlotFault(ctx context.Context, tx pgx.Tx, position string) (fault string, behind bool, err error) {
	var name string
	var lost bool
	err = tx.QueryRow(ctx, selectOtherSlot, position).Scan(&name, &lost)
	switch {
	case errors.Is(err, pgx.ErrNoRows):
		return "", false, nil
	case err != nil:
		return "", false, err
	case lost:
		return fmt.Sprintf("slot %s may carry the outbox too, and is lost; recover the slot, or drop it if no reader needs the outbox", name), false, nil
	}
	return fmt.Sprintf("slot %s may carry the outbox too, and is behind after %s; check its reader and its heartbeat, or drop the slot if its reader is gone for good", name, j.SlotTimeout), true, nil
}
