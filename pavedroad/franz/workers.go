package franz

import (
	"context"
	"sync"
	"time"
)

// A fixed limit lets a few slow calls hold up all partitions. Without any, a backlog on many
// partitions takes every connection of the service's pool. So by default only quick calls count.
const (
	defaultWorkers = 4
	slowCall       = 250 * time.Millisecond
)

// workers limit the calls in progress. Partitions take turns for each call.
type workers struct {
	busy  chan struct{}
	fixed bool // slow calls count too
}

func newWorkers(limit int) workers {
	if limit > 0 {
		return workers{make(chan struct{}, limit), true}
	}
	return workers{make(chan struct{}, defaultWorkers), false}
}

// do waits for a worker and makes the call, unless ctx has ended by then.
func (w workers) do(ctx context.Context, call func() error) error {
	select {
	case w.busy <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	release := sync.OnceFunc(func() { <-w.busy })
	defer release()
	if err := ctx.Err(); err != nil {
		return err
	}
	if !w.fixed {
		defer time.AfterFunc(slowCall, release).Stop()
	}
	return call()
}
