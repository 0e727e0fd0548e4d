package upkeep

import (
	"context"
	"fmt"
)

const (
	// recordPrefix begins the record that outbox.Recover keeps at the end of the table's comment.
	recordPrefix = "pavedroad:recovery:1 "
	// The record has no slot and no time, so the recovery asks for both: a run cannot tell when the connector first failed.
	pendingRecord = recordPrefix + `{"pending":true}`

	unlessPending = ` FROM string_to_array(obj_description($1::oid, 'pg_class'), '` + recordPrefix + `') AS parts
		WHERE (parts[2]::jsonb @> '{"pending": true}') IS NOT TRUE`
	selectNewLoss = `SELECT EXISTS (SELECT` + unlessPending + `) AND NOT EXISTS (SELECT FROM pg_replication_slots
		WHERE slot_name = $2::text AND database = current_database() AND wal_status IS DISTINCT FROM 'lost')`
	// selectCommentSQL keeps the service's own part of the comment.
	selectCommentSQL = `SELECT coalesce((SELECT format('COMMENT ON TABLE %s IS %L', $1::oid::regclass,
		concat_ws(E'\n', nullif(rtrim(parts[1], E'\n'), ''), '` + pendingRecord + `'))` + unlessPending + `), '')`
)

// recordLoss records a pending recovery if the slot is missing or lost, since a slot that is created
// again does not show the gap. A table without partitions is being set up, and has no event to lose.
func (j job) recordLoss(ctx context.Context, report *Report) error {
	if !j.table.captured || !j.table.hadPartitions {
		return nil
	}
	var lost bool
	err := j.pool.QueryRow(ctx, selectNewLoss, j.table.oid, j.Slot).Scan(&lost)
	if err == nil && lost && !j.DryRun {
		err = j.storePendingRecovery(ctx)
	}
	if err != nil {
		return fmt.Errorf("recording in the comment of %s whether slot %s needs a recovery: %w", j.table, j.Slot, err)
	}
	if lost {
		report.lostSlot = j.Slot
	}
	return nil
}

// storePendingRecovery reads the comment under the lock of COMMENT, so a recovery that has just begun keeps its record.
func (j job) storePendingRecovery(ctx context.Context) error {
	tx, err := j.begin(ctx)
	if err != nil {
		return err
	}
	defer tx.Rollback(ctx)
	if _, err := tx.Exec(ctx, fmt.Sprintf(`LOCK TABLE ONLY %s IN SHARE UPDATE EXCLUSIVE MODE`, j.table)); err != nil {
		return err
	}
	var statement string
	if err := tx.QueryRow(ctx, selectCommentSQL, j.table.oid).Scan(&statement); err != nil || statement == "" {
		return err
	}
	if _, err := tx.Exec(ctx, statement); err != nil {
		return err
	}
	return tx.Commit(ctx)
}
