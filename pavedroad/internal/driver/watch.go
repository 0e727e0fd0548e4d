package driver

import (
	"context"
	sqldriver "database/sql/driver"
	"sync"
	"time"
)

// ErrMute is the error of a transaction whose connection was closed for its silence.
var ErrMute error = muteError{}

// A muteError makes database/sql drop the connection.
type muteError struct{}

func (muteError) Error() string { return "the database did not answer in time" }
func (muteError) Unwrap() error { return sqldriver.ErrBadConn }

// A watch is a transaction that owns its connection. At its end it returns the connection to the
// pool, unless the connection was mute or read-only.
type watch struct {
	tx     Transaction
	limit  time.Duration // of each statement, or 0
	pid    uint32
	begun  time.Time
	forget func()

	mu             sync.Mutex
	line           line        // nil after the end
	check          *time.Timer // of monitor
	mute, readOnly bool
}

func (w *watch) Exec(ctx context.Context, statement string, args ...any) (rows int64, err error) {
	err = w.run(func() error {
		rows, err = w.tx.Exec(ctx, statement, args...)
		return err
	})
	return rows, err
}

func (w *watch) Query(ctx context.Context, each func(Row) error, statement string, args ...any) error {
	return w.run(func() error { return w.tx.Query(ctx, each, statement, args...) })
}

func (w *watch) Commit(ctx context.Context) error {
	defer w.end()
	return w.run(func() error { return w.tx.Commit(ctx) })
}

func (w *watch) Rollback(ctx context.Context) error {
	defer w.end()
	return w.run(func() error { return w.tx.Rollback(ctx) })
}

// run limits a statement by a timer, since database/sql takes no context for the end of a transaction.
func (w *watch) run(statement func() error) error {
	if w.limit > 0 {
		timer := time.AfterFunc(w.limit, w.interrupt)
		defer timer.Stop()
	}
	err := statement()
	if err == nil {
		return nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.readOnly = w.readOnly || isReadOnly(err)
	if w.mute {
		return ErrMute
	}
	return err
}

// monitor asks after each limit whether the session has ended, and then interrupts the connection.
// A handler's statement may be slow, so its duration shows nothing.
func (w *watch) monitor(ended func(pid uint32, age time.Duration) bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.line == nil {
		return
	}
	w.check = time.AfterFunc(w.limit, func() {
		if ended(w.pid, time.Since(w.begun)) {
			w.interrupt()
		} else {
			w.monitor(ended)
		}
	})
}

func (w *watch) interrupt() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.line != nil {
		w.mute = true
		w.line.interrupt()
	}
}

func (w *watch) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.line == nil {
		return
	}
	w.forget()
	if w.check != nil {
		w.check.Stop()
	}
	if w.mute || w.readOnly {
		w.line.discard()
	} else {
		w.line.release()
	}
	w.line = nil
}
