package driver

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"
)

// recheck is how long a Condition counts as false before the database is asked again.
const recheck = time.Second

// A Condition is a fact about a database that stays true once it is. It is safe for concurrent use.
type Condition struct {
	Probe string // a statement whose one value is the fact

	holds atomic.Bool
	asked atomic.Pointer[time.Time] // when the answer was last no
}

// Holds asks the database, unless it has a yes or a recent no.
func (c *Condition) Holds(ctx context.Context, q Querier) (holds bool, err error) {
	if c.holds.Load() {
		return true, nil
	}
	if at := c.asked.Load(); at != nil && time.Since(*at) < recheck {
		return false, nil
	}
	if err := QueryRow(ctx, q, []any{&holds}, c.Probe); err != nil {
		return false, err
	}
	if holds {
		c.holds.Store(true)
	} else {
		c.asked.Store(new(time.Now()))
	}
	return holds, nil
}

// An Upgrade is a migration that a part can work without.
type Upgrade struct {
	// Condition is true if the role can use what the migration creates. Its probe must not fail
	// without the migration.
	Condition
	Name    string // of the migration
	Missing string // what does not work yet
	Log     *slog.Logger

	logged atomic.Bool
}

// Applied reports whether the database has the migration. It logs the first no.
func (u *Upgrade) Applied(ctx context.Context, q Querier) (bool, error) {
	applied, err := u.Holds(ctx, q)
	if err != nil {
		return false, fmt.Errorf("looking for migration %s: %w", u.Name, err)
	}
	if !applied {
		u.Report(ctx)
	}
	return applied, nil
}

// Report logs once that the part waits for the migration.
func (u *Upgrade) Report(ctx context.Context) {
	if !u.logged.Swap(true) {
		cmp.Or(u.Log, slog.Default()).WarnContext(ctx, "pavedroad: waiting for migration "+u.Name+", or for the right to use its tables", "until_then", u.Missing,
			"fix", "call pavedroad.Migrate, or apply the output of evctl pavedroad sql --database URL")
	}
}
