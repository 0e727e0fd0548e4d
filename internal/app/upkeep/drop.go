package upkeep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// A verdict says whether a partition stays. One without a reason is dropped.
type verdict struct {
	partition
	expired bool   // its retention has ended
	reason  string // why it stays
}

func (v *verdict) isOverdue() bool { return v.expired && v.reason != "" }

// verdicts are sorted by time, oldest first.
type verdicts []*verdict

// droppable returns the verdicts that nothing holds so far.
func (vs verdicts) droppable() verdicts {
	return slices.DeleteFunc(slices.Clone(vs), func(v *verdict) bool { return v.reason != "" })
}

// keep gives a reason, which may be empty, to each verdict that has none.
func (vs verdicts) keep(reason string) {
	for _, v := range vs {
		v.reason = cmp.Or(v.reason, reason)
	}
}

func (vs verdicts) identifiers() string {
	names := make([]string, len(vs))
	for i, v := range vs {
		names[i] = v.identifier()
	}
	return strings.Join(names, ", ")
}

// maxDrops bounds the locks that a run takes, and the time for which it holds them.
const maxDrops = 100

// drop drops the expired partitions that nothing holds, in one transaction, and returns a verdict for each partition.
func (j job) drop(ctx context.Context) (verdicts, error) {
	fault, err := j.captureFault(ctx)
	if err != nil {
		return nil, err
	}
	tx, err := j.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.Rollback(ctx)
	existing, now, err := j.table.partitions(ctx, tx)
	if err != nil {
		return nil, err
	}
	all := j.byAge(existing, now)
	all.keep(fault)
	err = j.checkAndDrop(ctx, tx, all)
	if gaveWay(err) && ctx.Err() == nil {
		all.keep(fmt.Sprintf("it could not be locked and checked within %s; look for an open transaction on the outbox", j.LockTimeout))
		return all, nil
	}
	if err == nil {
		err = tx.Commit(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("dropping partitions: %w", err)
	}
	return all, nil
}

func (j job) byAge(existing []partition, now time.Time) (all verdicts) {
	retention := *cmp.Or(j.Retention, &j.table.retention)
	for _, p := range existing {
		v := &verdict{partition: p}
		switch end := p.to.Add(retention); {
		case p.to.After(now):
			v.reason = "it is for new rows, until " + stamp(p.to)
		case end.After(now):
			v.reason = "its retention ends at " + stamp(end)
		default:
			v.expired = true
		}
		all = append(all, v)
	}
	return all
}

// checkAndDrop first checks without the outbox's lock, so that writers wait only for a drop that is likely.
func (j job) checkAndDrop(ctx context.Context, tx pgx.Tx, all verdicts) error {
	if err := j.checkPartitions(ctx, tx, all.droppable()); err != nil {
		return err
	}
	if droppable := all.droppable(); len(droppable) > maxDrops {
		droppable[maxDrops:].keep(fmt.Sprintf("a run drops at most %d partitions", maxDrops))
	}
	position, err := j.awaitSlots(ctx, tx, all.droppable())
	if err != nil || j.DryRun {
		return err
	}
	return j.dropLocked(ctx, tx, all.droppable(), position)
}

// dropLocked repeats each check under the lock of the drop. Writers wait meanwhile, so all of it has one deadline.
func (j job) dropLocked(ctx context.Context, tx pgx.Tx, candidates verdicts, position string) error {
	if len(candidates) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, j.LockTimeout)
	defer cancel()
	lock := fmt.Sprintf(`SET LOCAL statement_timeout = %s; LOCK TABLE ONLY %s, %s IN ACCESS EXCLUSIVE MODE`,
		milliseconds(j.LockTimeout), j.table, candidates.identifiers())
	if _, err := tx.Exec(ctx, lock); err != nil {
		return err
	}
	if err := j.checkUnchanged(ctx, tx, candidates); err != nil {
		return err
	}
	if j.table.captured {
		fault, _, err := j.slotFault(ctx, tx, position)
		if err != nil {
			return err
		}
		candidates.keep(fault)
	}
	if err := j.checkPartitions(ctx, tx, candidates.droppable()); err != nil {
		return err
	}
	if candidates = candidates.droppable(); len(candidates) == 0 {
		return nil
	}
	_, err := tx.Exec(ctx, `DROP TABLE `+candidates.identifiers())
	return err
}

// gaveWay reports whether a time-out or a deadlock has ended the transaction.
func gaveWay(err error) bool {
	const lockNotAvailable, queryCanceled, deadlockDetected = "55P03", "57014", "40P01"
	if server, ok := errors.AsType[*pgconn.PgError](err); ok {
		return slices.Contains([]string{lockNotAvailable, queryCanceled, deadlockDetected}, server.Code)
	}
	return errors.Is(err, context.DeadlineExceeded)
}
