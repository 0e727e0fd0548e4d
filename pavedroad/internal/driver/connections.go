package driver

import (
	"context"
	"database/sql"
	sqldriver "database/sql/driver"
	"errors"
	"reflect"
	"sync"
	"time"
)

const (
	// StatementLimit is the usual argument of [DB.Watched].
	StatementLimit = 10 * time.Second
	// beginLimit is how long an idle connection may take to start a transaction.
	beginLimit = 3 * time.Second
	// dropLimit is the wait for an idle connection that is to be closed. The pool closes one that takes longer.
	dropLimit = 200 * time.Millisecond
	// beginAttempts is what database/sql allows for connections that turn out to be closed.
	beginAttempts = 3
)

// A conn is a connection that is taken from its pool.
type conn[Tx any] interface {
	// begin lets ctx bound only the wait.
	begin(ctx context.Context, level sql.IsolationLevel) (Tx, error)
	line
}

// A line is a connection without the type of its transactions.
type line interface {
	// interrupt makes the running statement and all later ones fail. Any goroutine may call it.
	interrupt()
	// pid is the process id that the server has announced, or 0 if the driver does not tell.
	pid() uint32
	release()
	discard()
}

// connections rids a pool of what a failover leaves behind: connections that are mute or read-only.
type connections[Tx any] struct {
	pool       pool[Tx]
	beginLimit time.Duration
	open       sync.Map // from a transaction to its *watch
	dropping   sync.Mutex
}

// begin tries another connection if one is mute or closed. The limit is that of [DB.Watched], or 0.
func (c *connections[Tx]) begin(ctx context.Context, level sql.IsolationLevel, limit time.Duration) (Tx, error) {
	for attempt := 1; ; attempt++ {
		// Without an idle connection, a long wait only means that the pool is busy.
		expectsAnswer := attempt < beginAttempts && c.pool.idle() > 0
		patience := limit
		if expectsAnswer {
			patience = c.beginLimit
		}
		limited, cancel := within(ctx, patience)
		tx, err := c.beginOnce(limited, level, limit)
		isMute := expectsAnswer && limited.Err() != nil
		cancel()
		switch {
		case err == nil || ctx.Err() != nil || attempt == beginAttempts:
			return tx, err
		case isMute:
			c.suspectOpen()
		case !errors.Is(err, sqldriver.ErrBadConn):
			return tx, err
		}
		c.dropIdle()
	}
}

func (c *connections[Tx]) beginOnce(ctx context.Context, level sql.IsolationLevel, limit time.Duration) (tx Tx, err error) {
	conn, err := c.pool.acquire(ctx)
	if err != nil {
		return tx, err
	}
	if tx, err = conn.begin(ctx, level); err != nil {
		conn.discard()
		return tx, err
	}
	w := &watch{tx: c.pool.in(tx), line: conn, pid: conn.pid(), begun: time.Now(), limit: limit, forget: func() { c.open.Delete(tx) }}
	c.open.Store(tx, w)
	if limit > 0 && w.pid != 0 {
		w.monitor(c.sessionEnded)
	}
	return tx, nil
}

// A pooler announces made-up process ids, which $1 shows. A younger session with the id $2 is another one.
const selectEnded = `SELECT pg_backend_pid() = $1::bigint AND NOT pg_is_in_recovery() AND NOT EXISTS (SELECT FROM pg_stat_activity
	WHERE pid = $2::bigint AND (backend_start > clock_timestamp() - make_interval(secs => $3)) IS NOT TRUE)`

// sessionEnded asks the primary, on another connection, about a session that has at least some age. In doubt it reports false.
func (c *connections[Tx]) sessionEnded(pid uint32, age time.Duration) (ended bool) {
	ctx, cancel := context.WithTimeout(context.Background(), StatementLimit)
	defer cancel()
	tx, err := c.begin(ctx, sql.LevelReadCommitted, 0)
	if err != nil {
		return false
	}
	probe := c.in(tx).(*watch)
	defer probe.Rollback(ctx)
	const clockError = time.Second
	err = QueryRow(ctx, probe, []any{&ended}, selectEnded, int64(probe.pid), int64(pid), (age - clockError).Seconds())
	return err == nil && ended
}

// in returns the watch of a transaction, unless the service has begun the transaction itself.
func (c *connections[Tx]) in(tx Tx) Transaction {
	if reflect.ValueOf(tx).Kind() == reflect.Pointer { // a service's own type may be no valid key
		if w, ok := c.open.Load(tx); ok {
			return w.(*watch)
		}
	}
	return c.pool.in(tx)
}

// suspectOpen gives each open transaction one more limit to end. A handler's statement has no
// limit, so only another connection can show that the server is gone.
func (c *connections[Tx]) suspectOpen() {
	for _, open := range c.open.Range {
		if w := open.(*watch); w.limit > 0 {
			time.AfterFunc(w.limit, w.interrupt)
		}
	}
}

// dropIdle closes the idle connections together. Otherwise each would cost one failure.
func (c *connections[Tx]) dropIdle() {
	if !c.dropping.TryLock() {
		time.Sleep(dropLimit) // another call is at work
		return
	}
	defer c.dropping.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), dropLimit)
	defer cancel()
	var drops sync.WaitGroup
	for range c.pool.idle() {
		drops.Go(func() {
			if conn, err := c.pool.acquire(ctx); err == nil {
				conn.discard()
			}
		})
	}
	drops.Wait()
}

// healing returns a Querier that drops the idle connections when a statement finds the server read-only.
// Each statement has the limit, unless that is 0.
func (c *connections[Tx]) healing(q Querier, limit time.Duration) Querier {
	return healer{q, limit, c}
}

type healer struct {
	q     Querier
	limit time.Duration
	pool  interface{ dropIdle() }
}

func (h healer) Exec(ctx context.Context, statement string, args ...any) (int64, error) {
	ctx, cancel := within(ctx, h.limit)
	defer cancel()
	rows, err := h.q.Exec(ctx, statement, args...)
	return rows, h.heal(err)
}

func (h healer) Query(ctx context.Context, each func(Row) error, statement string, args ...any) error {
	ctx, cancel := within(ctx, h.limit)
	defer cancel()
	return h.heal(h.q.Query(ctx, each, statement, args...))
}

func (h healer) heal(err error) error {
	if isReadOnly(err) {
		h.pool.dropIdle()
	}
	return err
}

func isReadOnly(err error) bool { return err != nil && State(err) == "25006" }

// within is context.WithTimeout, where 0 means no limit.
func within(ctx context.Context, limit time.Duration) (context.Context, context.CancelFunc) {
	if limit == 0 {
		return ctx, func() {}
	}
	return context.WithTimeout(ctx, limit)
}
