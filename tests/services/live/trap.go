package live

import (
	"context"
	"sync"
	"time"
)

// A trap suspends a server at a chosen moment, so that a process can be killed right there.
type trap[T any] struct {
	mu      sync.Mutex
	match   func(T) bool
	reached chan struct{}
	resume  chan struct{}
}

// pass is called by the server at each moment. If the trap waits for this one, it blocks until the
// action has run, and returns false: the server then drops the message in hand.
func (t *trap[T]) pass(moment T) bool {
	t.mu.Lock()
	if t.match == nil || !t.match(moment) {
		t.mu.Unlock()
		return true
	}
	close(t.reached)
	resume := t.resume
	t.match = nil
	t.mu.Unlock()
	<-resume
	return false
}

// arm sets the trap for the next matching moment.
func (t *trap[T]) arm(match func(T) bool) Moment {
	t.mu.Lock()
	defer t.mu.Unlock()
	reached, resume := make(chan struct{}), make(chan struct{})
	t.match, t.reached, t.resume = match, reached, resume
	return func(ctx context.Context, limit time.Duration, action func()) (hit bool) {
		defer close(resume)
		select {
		case <-reached:
			hit = true
		case <-time.After(limit):
		case <-ctx.Done():
		}
		t.mu.Lock()
		t.match = nil
		t.mu.Unlock()
		action()
		return hit
	}
}

// A Moment is an armed trap, and must be called once. It waits for the moment, runs action while the
// server is suspended, and returns true. If the limit passes first, it runs action then and returns false.
type Moment func(ctx context.Context, limit time.Duration, action func()) bool
