// Package catalog holds the semantics of the schema registry, without HTTP.
//
// Subjects are qualified names such as ":.ctx:name". A scope is a subject, a context
// (":.ctx:"), the default context ("") or all contexts (":.__GLOBAL:"). Only ByID and
// Uses follow an alias: elsewhere call Resolve first, then check rights. Lists are sorted
// and whole: filter them by rights, then call Page.
//
// A Catalog keeps the whole store in memory. On a shared store a read first asks for the
// changes of other nodes, so it sees every write that was acknowledged before it. The one
// exception is a hit of ByID, which may miss a deletion for up to pollInterval. While the store
// is away, or lacks changes that memory holds, reads are answered from memory and writes fail.
//
// A schema is found by its exact text, then by the digest of its print, then by the structural key
// that the gate uses (internal/schema/sameschema). Texts whose message indexes differ share no id.
// Only a new schema is validated.
//
// A position in the store names the store and the commit, so a server can check that the store
// descends from what it has in memory (store/lineage.go); where that history has a gap, it
// compares the records. A catalog.Visit is one request's view: one refresh, the reason why memory
// may be stale, and its shares of the memory budgets.
package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/store"
)

// Options configure a Catalog.
type Options struct {
	Decider        evctl.Decider
	Semantics      evctl.Semantics
	Level          string        // where none is configured; empty means FULL_TRANSITIVE
	CompareTimeout time.Duration // of one comparison; 0 means 10 s
	MaxComparisons int           // at one time; 0 means four for each processor
	Logger         *slog.Logger  // gets the start and the end of an outage; nil discards them
}

// A Catalog is a registry. It is safe for concurrent use.
type Catalog struct {
	options Options
	store   *store.Store

	mu    sync.RWMutex // never held during a query or a comparison
	state *state
	// failing is set from a commit that fails until one succeeds.
	failing atomic.Bool
	outage  atomic.Pointer[outage] // nil while the store answers

	writes      chan *pendingWrite
	budgets     budgets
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
	o.Logger = cmp.Or(o.Logger, slog.New(slog.DiscardHandler))
	c := &Catalog{
		options: o, store: s, state: newState(), writes: make(chan *pendingWrite), budgets: newBudgets(),
		comparisons: make(chan struct{}, cmp.Or(max(o.MaxComparisons, 0), 4*runtime.GOMAXPROCS(0))),
	}
	if err := c.catchUp(ctx); err != nil {
		return nil, fmt.Errorf("read the store: %w", err)
	}
	background, stop := context.WithCancel(context.WithoutCancel(ctx))
	c.closed, c.stop = background.Done(), stop
	c.workers.Go(func() { c.commitWrites(background) })
	c.workers.Go(func() { c.poll(background) })
	return c, nil
}

// Close stops the catalog. Writes in progress fail.
func (c *Catalog) Close() {
	c.stop()
	c.workers.Wait()
}

// ClusterID identifies the store.
func (c *Catalog) ClusterID() string { return c.store.ID() }

// Counts returns the numbers of subjects and schemas, soft-deleted ones included, without a query.
func (c *Catalog) Counts() (subjects, schemas int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return len(c.state.versions), len(c.state.holders)
}

// read answers a question from a state that is as fresh as the store allows.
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
