package catalog

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/evctl/evctl/registry/server/internal/store"
)

const (
	pollInterval   = 250 * time.Millisecond
	refreshTimeout = 2 * time.Second  // of a request's wait for the changes of other nodes
	storeTimeout   = 30 * time.Second // of one poll or one transaction
)

// An outage is the reason why memory may lack changes.
type outage struct {
	err      error
	diverged bool
	hangs    bool // the query was slow to fail: only the poll asks the store, so that no request waits
}

// Health is the state of the store, as of the latest query.
type Health struct {
	Away     bool // the store cannot be read
	Diverged bool // the store has lost changes that memory holds
	Failing  bool // the latest commit failed
}

// Health costs no query. Reads are answered in every state.
func (c *Catalog) Health() Health {
	o := c.outage.Load()
	return Health{Away: o != nil && !o.diverged, Diverged: o != nil && o.diverged, Failing: c.failing.Load()}
}

func (c *Catalog) poll(ctx context.Context) {
	for ticks := time.Tick(pollInterval); ; {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			_ = c.ask(ctx, storeTimeout) // ask logs a failure
		}
	}
}

// refresh makes the state hold every write that was acknowledged before the call, or before the
// Visit. If the store prevents that, the state stays as it is, and the Visit keeps the reason.
// The error is that of ctx.
func (c *Catalog) refresh(ctx context.Context) error {
	_ = c.current(ctx)
	return failure(ctx.Err())
}

// current refreshes the state, and returns why it may lack changes.
func (c *Catalog) current(ctx context.Context) error {
	if !c.store.Shared() { // a write that failed but was committed appears with the next poll
		return nil
	}
	ask := func() error {
		if o := c.outage.Load(); o != nil && o.hangs {
			return o.err
		}
		return c.ask(ctx, refreshTimeout)
	}
	v := visitOf(ctx)
	if v == nil {
		return ask()
	}
	v.refreshed.Do(func() { v.stale = ask() })
	return v.stale
}

// ask catches up with the store, and records and logs the start and the end of an outage.
func (c *Catalog) ask(ctx context.Context, limit time.Duration) error {
	start := time.Now()
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	err := c.catchUp(limited)
	if err == nil {
		if c.outage.Load() != nil && c.outage.Swap(nil) != nil {
			c.options.Logger.Info("the store answers again, with every change that this server knows")
		}
		return nil
	}
	if ctx.Err() != nil {
		return failure(ctx.Err())
	}
	now := &outage{err: failure(err), diverged: errors.Is(err, store.ErrDiverged), hangs: time.Since(start) > refreshTimeout/2}
	switch before := c.outage.Swap(now); {
	case before != nil && before.diverged == now.diverged:
	case now.diverged:
		c.options.Logger.Error("writes are refused, and reads are answered from memory. Do not restart this server: "+
			`its memory may hold the only copy of some schemas. See "Recover a store that went back" in the guide to the registry server`,
			"error", err, "last_id", c.LastGiven())
	default:
		c.options.Logger.Error("the store cannot be read: reads are answered from memory", "error", err)
	}
	return now.err
}

func (c *Catalog) position() store.Position {
	c.mu.RLock()
	defer c.mu.RUnlock()
	return c.state.at
}

func (c *Catalog) catchUp(ctx context.Context) error {
	at := c.position()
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
	if missed.Revision < c.state.at.Revision { // another reader was faster
		return nil
	}
	return c.advance(missed.Position, changes, missed.Whole)
}

// advance applies the changes that lead to a position. The state may have taken some of them
// since they were read. For whole see store.Changes. The caller holds c.mu.
func (c *Catalog) advance(to store.Position, changes []change, whole bool) error {
	switch at := c.state.at; {
	case at == to:
		return nil
	case at != store.Position{} && to.Revision <= at.Revision:
		return fmt.Errorf("%w: it has two histories up to revision %d", store.ErrDiverged, at.Revision)
	case whole:
		if err := c.state.keptIn(changes); err != nil {
			return err
		}
	}
	for _, change := range changes {
		c.state.apply(change)
	}
	c.state.at = to
	return nil
}

// keptIn returns ErrDiverged unless the whole content of a store can have come from the state. A store
// keeps the key of a removed record, the digest of an id never changes, and a counter never falls.
func (s *state) keptIn(whole []change) error {
	stored := make(map[store.Key]any, len(whole))
	for _, c := range whole {
		stored[c.key] = c.value
	}
	for _, c := range s.content() {
		value, kept := stored[c.key]
		switch known := c.value.(type) {
		case *Schema:
			schema, _ := value.(*Schema)
			kept = schema != nil && (schema.digest == known.digest || schema.digest == "" || known.digest == "") // see placeholder
		case *contextRecord:
			record, _ := value.(*contextRecord)
			kept = record != nil && record.counter() >= known.counter()
		}
		if !kept {
			return fmt.Errorf("%w: it has lost the record %s %q %d", store.ErrDiverged, c.key.Kind, c.key.Name, c.key.Number)
		}
	}
	return nil
}
