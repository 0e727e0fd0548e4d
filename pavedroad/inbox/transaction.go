package inbox

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	maxConflicts     = 10  // of a step that has reached the handler
	maxLockConflicts = 200 // before the handler, where each means that another step has committed
	surveyLimit      = 10 * time.Minute
	recordTimeout    = 5 * time.Second // for storing a failure after the caller's deadline
)

// A session is a transaction, and what it knows of the library's tables.
type session[Tx any] struct {
	tx       Tx
	q        driver.Querier
	migrated bool
}

// transact finds the tables first, since an earlier handler may have changed the connection's search_path.
func (c *Consumer[Tx]) transact(ctx context.Context, db driver.DB[Tx], do func(session[Tx]) error) error {
	return db.Transact(ctx, func(tx Tx, _ driver.Querier) error {
		db, err := db.Locate(ctx, tx, "inbox_aggregates")
		if err != nil {
			return err
		}
		s := session[Tx]{tx: tx, q: db.In(tx)}
		if s.migrated, err = c.upgrade.Applied(ctx, s.q); err != nil {
			return err
		}
		return do(s)
	})
}

// own runs work of the library alone, which no handler shares. Its locks are freed like those of a step.
func (c *Consumer[Tx]) own(ctx context.Context, do func(session[Tx]) error) error {
	return c.ownWithin(ctx, driver.StatementLimit, do)
}

// survey is own for statements that read all dead letters, which may be many.
func (c *Consumer[Tx]) survey(ctx context.Context, do func(session[Tx]) error) error {
	return c.ownWithin(ctx, surveyLimit, do)
}

func (c *Consumer[Tx]) ownWithin(ctx context.Context, limit time.Duration, do func(session[Tx]) error) error {
	return c.transact(ctx, c.db.At(sql.LevelReadCommitted).Watched(limit), func(s session[Tx]) error {
		if _, err := s.q.Exec(ctx, `SELECT `+fmt.Sprintf(limitIdle, 1), max(c.idle.limit(), recordTimeout).Milliseconds()); err != nil {
			return err
		}
		return do(s)
	})
}

// limitIdle frees the locks of a consumer that is frozen or cut off. It takes the number of a parameter
// in milliseconds. A shorter limit of the database holds.
const limitIdle = `set_config('tcp_user_timeout', $%[1]d::int::text, true) || set_config('idle_in_transaction_session_timeout', least($%[1]d::int,
	nullif(1000 * extract(epoch FROM current_setting('idle_in_transaction_session_timeout')::interval), 0))::int::text, true)`

// Every step writes the aggregate's row, so at any isolation level a step sees all earlier ones
// or has a conflict. After the parameter of limitIdle, the statement takes a condition under which
// it locks nothing and has no row.
const lockAggregate = `INSERT INTO inbox_aggregates AS a (consumer, aggregate_type, aggregate_id) SELECT $1::text, $2::text, $3::text WHERE NOT %[2]s
	ON CONFLICT (consumer, aggregate_type, aggregate_id) DO UPDATE SET writer_epoch = a.writer_epoch
	RETURNING writer_epoch, aggregate_version, first_seen, ` + limitIdle

// locked runs do in a step. If applying a record fails, be it at COMMIT, the step is rolled back
// and runs again, and then stores the failure.
func (c *Consumer[Tx]) locked(ctx context.Context, a aggregate, by trigger, do func(context.Context, *step[Tx]) error) error {
	var failed *failure
	for conflicts := 0; ; {
		s := &step[Tx]{Consumer: c, aggregate: a, by: by, failed: failed, idleLimit: c.idle.limit()}
		if failed != nil && (failed.kind == ofDatabase || failed.lost) {
			s.result = failed.err // also if the commit took effect after all
		}
		err := c.transact(ctx, c.db, func(in session[Tx]) error {
			s.session = in
			unless := `false`
			if by == delivery && s.migrated && failed == nil {
				unless = isAside
			}
			err := driver.QueryRow(ctx, s.q, []any{&s.mark.epoch, &s.mark.version, &s.firstSeen, new(string)},
				fmt.Sprintf(lockAggregate, 4, unless), c.options.Name, a.kind, a.id, s.idleLimit.Milliseconds())
			if errors.Is(err, sql.ErrNoRows) {
				return errAside
			} else if err != nil {
				return err
			}
			return do(ctx, s)
		})
		switch running := ctx.Err() == nil; {
		case err == nil:
			s.report()
			return s.result
		case running && s.took > s.idleLimit && c.idle.limit() > s.idleLimit:
			c.log.Warn("inbox: a handler took longer than Options.IdleTimeout, and runs again with a longer one", "took", s.took)
			continue
		case running && driver.IsConflict(err) && (conflicts < maxConflicts || s.attempted == nil && conflicts < maxLockConflicts):
			conflicts++
			sleep.For(ctx, rand.N(time.Millisecond<<min(conflicts, 7)))
			continue
		case s.attempted == nil || errors.Is(ctx.Err(), context.Canceled):
			return err
		}
		if failed = s.classify(ctx, err); failed.kind != permanent && (!s.migrated || failed.kind == outage && by == delivery) {
			c.results.Add(1, c.options.Name, resultFailed)
			return err
		}
		if ctx.Err() != nil { // a handler that always meets the caller's deadline must step aside too
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
			defer cancel()
		}
	}
}

// An idleTimeout is how long a step may be silent. The server cannot tell a slow handler from a
// frozen one, so the limit is twice the longest recent call if that is more than the option.
type idleTimeout struct {
	least time.Duration

	mu      sync.Mutex
	longest time.Duration
	at      time.Time // of the longest call
}

func (t *idleTimeout) limit() time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.at) > time.Hour {
		t.longest = 0
	}
	return min(max(t.least, 2*t.longest, time.Millisecond), 24*time.Hour)
}

func (t *idleTimeout) observe(took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if took > t.longest {
		t.longest, t.at = took, time.Now()
	}
}
