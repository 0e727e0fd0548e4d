package outbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// ErrFenced is wrapped by the error of [Outbox.Epoch] while the database accepts no events:
// it is an old primary, or [Recover] has not finished.
var ErrFenced = errors.New("the outbox is fenced")

// Epoch returns the WriterEpoch for the events of tx. It is 1 until [Recover] starts another.
func (o *Outbox[Tx]) Epoch(ctx context.Context, tx Tx) (int64, error) {
	s, err := stateOf(ctx, o.db.InSchema("").In(tx), o.db.Schema())
	if err == nil && s.closed() {
		err = fmt.Errorf("%w at epoch %d, and this database writes in epoch %d", ErrFenced, s.fence, s.epoch)
	}
	if err != nil {
		return 0, failed(err)
	}
	return s.epoch, nil
}

// maxEpoch is the highest integer that every JSON parser keeps.
const maxEpoch = 1<<53 - 1

// Fence closes an old primary: the database refuses each further event, from any client and of any
// epoch. Stored events stay. The epoch is that of the new primary, so it must be above the database's
// own. Only [Recover] with a still higher epoch opens writes again.
//
// Fence needs the owner of the table. It waits for the open transactions that have used the
// table, for the connection's lock_timeout or else 3 s.
func Fence[Tx any](ctx context.Context, db pavedroad.DB[Tx], epoch int64) error {
	return failed(operationOn(driver.DB[Tx](db)).onPrimary(ctx, sql.LevelReadCommitted, func(q driver.Querier, s state) error {
		if s.last.Pending && s.last.Epoch == epoch && s.fence == epoch {
			return refuse("an unfinished recovery will open database %s in epoch %d; to keep it closed, fence it with epoch %d", s.database, epoch, epoch+1)
		}
		return closeWrites(ctx, q, s, epoch)
	}))
}

func closeWrites(ctx context.Context, q driver.Querier, s state, epoch int64) (err error) {
	if epoch > max(s.fence, s.epoch) {
		if s, err = s.locked(ctx, q); err != nil {
			return err
		}
	}
	switch {
	case epoch > maxEpoch:
		return refuse("epoch %d is too high; the next epoch of database %s is %d", epoch, s.database, max(s.fence, s.epoch)+1)
	case epoch <= s.epoch:
		return refuse("database %s writes in epoch %d; if it is the old primary, the new one needs epoch %d, not %d", s.database, s.epoch, s.epoch+1, epoch)
	case epoch < s.fence:
		return refuse("the fence is at epoch %d, and is never lowered to %d", s.fence, epoch)
	case epoch == s.fence:
		return nil
	}
	_, err = q.Exec(ctx, fmt.Sprintf(`ALTER TABLE outbox DROP CONSTRAINT IF EXISTS %[1]s%[2]d, ADD CONSTRAINT %[1]s%[3]d CHECK (false) NOT VALID`, fencePrefix, s.fence, epoch))
	return err
}

// openWrites replaces the fence of an epoch by that epoch.
func openWrites(ctx context.Context, q driver.Querier, s state, epoch int64) (err error) {
	if s, err = s.locked(ctx, q); err != nil {
		return err
	} else if s.fence != epoch {
		return fmt.Errorf("another operator has moved the fence from epoch %d to %d", epoch, s.fence)
	}
	_, err = q.Exec(ctx, fmt.Sprintf(`ALTER TABLE outbox DROP CONSTRAINT %[1]s%[4]d, DROP CONSTRAINT IF EXISTS %[2]s%[3]d,
		ADD CONSTRAINT %[2]s%[4]d CHECK (%[5]s >= %[4]d) NOT VALID`, fencePrefix, epochPrefix, s.epoch, epoch, s.rowEpoch))
	return err
}

// locked locks the table, and reads the state again: another operator may have been first.
func (s state) locked(ctx context.Context, q driver.Querier) (state, error) {
	if _, err := q.Exec(ctx, `LOCK TABLE outbox`); err != nil {
		return s, fmt.Errorf("locking the table for the fence: %w", err)
	}
	return stateOf(ctx, q, s.schema)
}
