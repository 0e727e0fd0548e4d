package upkeep

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
)

// checkPartitions keeps the candidates that have unpublished rows, or may still get rows.
// A transaction that holds one partition holds all later ones, so a captured outbox gets no hole:
// a republication takes the table as complete from its first row on.
func (j job) checkPartitions(ctx context.Context, tx pgx.Tx, candidates verdicts) error {
	for i, v := range candidates {
		reason, err := openTransaction(ctx, tx, v.partition)
		if err != nil {
			return err
		}
		if reason != "" {
			candidates[i:].keep(reason)
			return nil
		}
		if !j.table.captured {
			if v.reason, err = unpublishedRows(ctx, tx, v.partition); err != nil {
				return err
			}
		}
	}
	return nil
}

// A session without track_activities does not show when its transaction began.
const selectTransactions = `SELECT pg_has_role('pg_read_all_stats', 'USAGE'),
	EXISTS (SELECT FROM pg_prepared_xacts WHERE database = current_database()),
	coalesce(min(pid) FILTER (WHERE xact_start < $1::timestamptz), 0), coalesce(min(pid) FILTER (WHERE state = 'disabled'), 0)
	FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid() AND backend_type <> 'autovacuum worker'`

// openTransaction looks for a transaction that began before the partition's end. Its now() is that
// beginning, so it may yet write to the partition, although it holds no lock.
func openTransaction(ctx context.Context, tx pgx.Tx, p partition) (reason string, err error) {
	if _, err := tx.Exec(ctx, `SELECT pg_stat_clear_snapshot()`); err != nil {
		return "", err
	}
	var visible, prepared bool
	var open, untracked int
	err = tx.QueryRow(ctx, selectTransactions, p.to).Scan(&visible, &prepared, &open, &untracked)
	switch {
	case err != nil:
		return "", err
	case !visible:
		return "the role cannot see the transactions of other roles; grant it pg_read_all_stats", nil
	case prepared:
		return "the database has a prepared transaction; see pg_prepared_xacts", nil
	case open != 0:
		return fmt.Sprintf("process %d has an open transaction that began before %s", open, stamp(p.to)), nil
	case untracked != 0:
		return fmt.Sprintf("process %d may have an open transaction; turn track_activities on", untracked), nil
	}
	return "", nil
}

// unpublishedRows takes each row as unpublished, since the relay deletes the others.
func unpublishedRows(ctx context.Context, tx pgx.Tx, p partition) (reason string, err error) {
	var found bool
	err = tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM `+p.identifier()+`)`).Scan(&found)
	if found {
		reason = "it has unpublished or parked rows; check the relay"
	}
	return reason, err
}

// checkUnchanged keeps all candidates if one was detached, replaced or altered before the lock.
func (j job) checkUnchanged(ctx context.Context, tx pgx.Tx, candidates verdicts) error {
	current, _, err := j.table.partitions(ctx, tx)
	changed := func(v *verdict) bool { return !slices.Contains(current, v.partition) }
	if slices.ContainsFunc(candidates, changed) {
		candidates.keep("the partitions were changed during the run")
	}
	return err
}
