package catalog

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/evctl/evctl/registry/server/internal/store"
)

// maxBatch bounds the writes that share one commit.
const maxBatch = 64

// A transaction is the latest state of the store, locked against all nodes, with
// changes that are not committed yet.
type transaction struct {
	*state
	changes, undo []change
}

func (t *transaction) set(key store.Key, value any) {
	c := change{key, value}
	t.changes, t.undo = append(t.changes, c), append(t.undo, t.apply(c))
}

// revert undoes all but the first n changes.
func (t *transaction) revert(n int) {
	for _, c := range slices.Backward(t.undo[n:]) {
		t.apply(c)
	}
	t.changes, t.undo = t.changes[:n], t.undo[:n]
}

type pendingWrite struct {
	plan func(*transaction) error
	done chan error
}

// write runs plan in a transaction and returns its result after a durable commit.
// A plan that fails changes nothing. Plans block all reads, so they parse nothing.
func write[T any](ctx context.Context, c *Catalog, plan func(*transaction) (T, error)) (none T, _ error) {
	if o := c.outage.Load(); o != nil && o.hangs {
		return none, o.err
	}
	var result T
	w := &pendingWrite{done: make(chan error, 1), plan: func(t *transaction) (err error) {
		if err = ctx.Err(); err == nil {
			result, err = plan(t)
		}
		return err
	}}
	select {
	case c.writes <- w:
	case <-c.closed:
		return none, failure(errors.New("the registry is closed"))
	case <-ctx.Done():
		return none, failure(ctx.Err())
	}
	select {
	case err := <-w.done:
		if err != nil {
			return none, failure(err)
		}
		return result, nil
	case <-ctx.Done():
		return none, failure(ctx.Err())
	}
}

// commitWrites is the node's one writer. Writes that wait share the next commit.
func (c *Catalog) commitWrites(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case w := <-c.writes:
			batch := c.collect([]*pendingWrite{w})
			refusals := make([]error, maxBatch)
			changed := false
			err := c.commit(ctx, func(t *transaction) {
				batch = c.collect(batch)
				for i, w := range batch {
					before := len(t.changes)
					if refusals[i] = w.plan(t); refusals[i] != nil {
						t.revert(before)
					}
				}
				changed = len(t.changes) > 0
			})
			if changed || err != nil {
				c.failing.Store(err != nil)
			}
			for i, w := range batch {
				if err != nil { // a refusal may rest on a change that was lost
					refusals[i] = err
				}
				w.done <- refusals[i]
			}
		}
	}
}

// collect adds the writes that are waiting.
func (c *Catalog) collect(batch []*pendingWrite) []*pendingWrite {
	for len(batch) < maxBatch {
		select {
		case w := <-c.writes:
			batch = append(batch, w)
		default:
			return batch
		}
	}
	return batch
}

// commit lets plan change the state, takes the changes back before any reader can see
// them, and applies them again once they are durable.
func (c *Catalog) commit(ctx context.Context, plan func(*transaction)) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	var planned []change
	at, err := c.store.Write(ctx, c.position(), func(missed store.Changes) ([]store.Record, error) {
		changes, err := decode(missed.Records)
		if err != nil {
			return nil, err
		}
		c.mu.Lock()
		if err = c.advance(missed.Position, changes, missed.Whole); err == nil {
			t := transaction{state: c.state}
			plan(&t)
			planned = slices.Clone(t.changes)
			t.revert(0)
		}
		c.mu.Unlock()
		records := make([]store.Record, len(planned))
		for i, change := range planned {
			records[i] = change.encode()
		}
		return records, err
	})
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if at.Revision < c.state.at.Revision { // a reader has taken this commit and later ones
		return nil
	}
	return c.advance(at, planned, false)
}

// A keyedLock has one lock for each key that is in use.
type keyedLock struct {
	mu    sync.Mutex
	locks map[string]*keyLock
}

type keyLock struct {
	held  chan struct{}
	users int
}

func (k *keyedLock) lock(ctx context.Context, key string) (unlock func(), err error) {
	k.mu.Lock()
	if k.locks == nil {
		k.locks = map[string]*keyLock{}
	}
	l := k.locks[key]
	if l == nil {
		l = &keyLock{held: make(chan struct{}, 1)}
		k.locks[key] = l
	}
	l.users++
	k.mu.Unlock()
	leave := func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		if l.users--; l.users == 0 {
			delete(k.locks, key)
		}
	}
	select {
	case l.held <- struct{}{}:
		return func() { <-l.held; leave() }, nil
	case <-ctx.Done():
		leave()
		return nil, failure(ctx.Err())
	}
}
