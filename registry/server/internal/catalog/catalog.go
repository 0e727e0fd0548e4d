// Package catalog holds the semantics of the schema registry, without HTTP.
//
// Subjects are qualified names such as ":.ctx:name". A scope is a subject, a context
// (":.ctx:"), the default context ("") or all contexts (":.__GLOBAL:"). Only ByID and
// Uses follow an alias: elsewhere call Resolve first, then check rights. Lists are sorted
// and whole: filter them by rights, then call Page.
//
// A Catalog keeps the whole store in memory. On a shared store a read first asks for the
// changes of other nodes, so it sees every write that was acknowledged before it. The one
// exception is a hit of ByID, which may miss a deletion for up to pollInterval, or for
// as long as the database cannot be reached.
package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/store"
)

const (
	pollInterval = 250 * time.Millisecond
	storeTimeout = 30 * time.Second // of one read or one transaction
)

// Options configure a Catalog.
type Options struct {
	Decider        evctl.Decider
	Semantics      evctl.Semantics
	Level          string        // where none is configured; empty means FULL_TRANSITIVE
	CompareTimeout time.Duration // of one comparison; 0 means 10 s
	MaxComparisons int           // at one time; 0 means four for each processor
}

// A Catalog is a registry. It is safe for concurrent use.
type Catalog struct {
	options Options
	store   *store.Store

	mu    sync.RWMutex // never held during a query or a comparison
	state *state
	// failing is set from a commit that fails until one succeeds.
	failing atomic.Bool

	writes      chan *pendingWrite
	comparisons chan struct{} // a semaphore
	registering keyedLock
	checking    keyedLock

	closed  <-chan struct{}
	stop    context.CancelFunc
	workers sync.WaitGroup
}

// Open loads the catalog. The caller closes the store after the catalog.
func Open(ctx context.Context, s *store.Store, o Options) (*Catalog, error) {
	if o.Decider == nil {
		return nil, errors.New("the registry needs a Decider")
	}
	mode, err := evctl.ParseMode(cmp.Or(o.Level, "FULL_TRANSITIVE"))
	if err != nil {
		return nil, err
	}
	o.Level = levelOf(mode)
	o.CompareTimeout = cmp.Or(max(o.CompareTimeout, 0), 10*time.Second)
	c := &Catalog{
		options: o, store: s, state: newState(), writes: make(chan *pendingWrite),
		comparisons: make(chan struct{}, cmp.Or(max(o.MaxComparisons, 0), 4*runtime.GOMAXPROCS(0))),
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	c.closed, c.stop = background.Done(), stop
	c.workers.Go(func() { c.commitWrites(background) })
	if s.Shared() {
		c.workers.Go(func() { c.poll(background) })
	}
	return c, nil
}

// Close stops the catalog. Writes in progress fail.
func (c *Catalog) Close() {
	c.stop()
	c.workers.Wait()
}

// Ping reports whether the store answers.
func (c *Catalog) Ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return failure(c.catchUp(ctx))
}

// LastID returns the highest id that a context has given out, even if its schema is deleted permanently.
func (c *Catalog) LastID(ctx context.Context, name string) (int, error) {
	return read(ctx, c, func(s *state) (int, error) { return cmp.Or(s.contexts[name], &contextRecord{}).LastID, nil })
}

// Ready reports whether the store answers and takes writes. After a failed commit it tries
// one that changes nothing, because a node that is not ready gets no other.
func (c *Catalog) Ready(ctx context.Context) error {
	if !c.failing.Load() {
		return c.Ping(ctx)
	}
	_, err := write(ctx, c, func(t *transaction) (none struct{}, _ error) {
		t.set(configKey(probeScope), nil)
		return none, nil
	})
	return err
}

// probeScope is a name that no subject can have.
const probeScope = "\x01"

// ClusterID identifies the store.
func (c *Catalog) ClusterID() string { return c.store.ID() }

// Counts returns the numbers of subjects and schemas, soft-deleted ones included, without a query.
func (c *Catalog) Counts() (subjects, schemas int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.state.versions), len(c.state.holders)
}

func (c *Catalog) poll(ctx context.Context) {
	for ticks := time.Tick(pollInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			_ = c.Ping(ctx) // the next read reports a failure
		}
	}
}

type refreshedKey struct{}

// ForRequest returns a context in which only the first read asks the store for changes.
func ForRequest(ctx context.Context) context.Context {
	return context.WithValue(ctx, refreshedKey{}, new(atomic.Bool))
}

// refresh makes the state hold every write that was acknowledged before the call, or the request.
func (c *Catalog) refresh(ctx context.Context) error {
	if !c.store.Shared() { // a write that failed but was committed appears with the next one
		return nil
	}
	done, _ := ctx.Value(refreshedKey{}).(*atomic.Bool)
	if done != nil && done.Load() {
		return nil
	}
	err := c.Ping(ctx)
	if done != nil {
		done.Store(err == nil)
	}
	return err
}

func (c *Catalog) position() (*state, store.Position) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.state, c.state.at
}

func (c *Catalog) catchUp(ctx context.Context) error {
	base, at := c.position()
	missed, err := c.store.Read(ctx, at)
	if err != nil || missed.Position == at {
		return err
	}
	changes, err := decode(missed.Records)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.advance(base, missed, changes)
}

var errReset = errors.New("the database went back to an earlier state")

// advance applies changes that were read for the state base, which may have advanced
// since. The caller holds c.mu.
func (c *Catalog) advance(base *state, to store.Changes, changes []change) error {
	switch {
	case c.state.at == to.Position:
		return nil
	case c.state != base:
		return errReset
	case to.Reset:
		c.state = newState()
	case to.Revision < c.state.at.Revision:
		return nil
	}
	for _, change := range changes {
		c.state.apply(change)
	}
	c.state.at = to.Position
	return nil
}

// read answers a question from a refreshed state.
func read[T any](ctx context.Context, c *Catalog, question func(*state) (T, error)) (answer T, err error) {
	if err := c.refresh(ctx); err != nil {
		return answer, err
	}
	return peek(c, question)
}

// peek answers a question from the state as it is.
func peek[T any](c *Catalog, question func(*state) (T, error)) (T, error) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return question(c.state)
}
