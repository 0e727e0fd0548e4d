package idempotency

import (
	"container/list"
	"context"
	"crypto/sha256"
	"fmt"
	"sync"
	"time"
)

const (
	// replayLife bounds how long a record is replayed after the table has lost it, as in a failover.
	replayLife = 5 * time.Second
	// busyLife is the Retry-After of a 409, so a client that obeys it gets a fresh answer.
	busyLife = time.Second

	entryOverhead  = 768 // bytes of an entry besides its response
	headerOverhead = 128 // bytes of a header besides its text
)

// A cacheKey is the digest of all that the search for a record depends on. So the cache compares
// nothing itself: it repeats what the table has said about the same request.
type cacheKey [sha256.Size]byte

func cacheKeyOf(s scope, id identity) cacheKey {
	kind := fmt.Append(nil, id.isForm, id.hostRouted)
	return cacheKey(digest([]byte(s.tenant), []byte(s.endpoint), []byte(s.key), id.fingerprint, id.content, []byte(id.host), kind))
}

// A cache holds records that answer a request without its handler, and lets the copies of a
// request share one search.
type cache struct {
	limit int // of size
	now   func() time.Time

	mu      sync.Mutex
	entries map[cacheKey]*entry
	kept    list.List // of the entries that hold a record, oldest first
	size    int       // of those, in bytes
}

// An entry is one search in the table, and then its result.
type entry struct {
	key      cacheKey
	searched chan struct{} // closed when found and until are final
	found    *record
	until    time.Time // zero if found must not be repeated
	size     int
	place    *list.Element // in kept, or nil
}

// newCache returns nil for a limit of 0.
func newCache(limit int) *cache {
	if limit == 0 {
		return nil
	}
	return &cache{limit: limit, now: time.Now, entries: map[cacheKey]*entry{}}
}

// usesCache is false once the middleware has written to two schemas, since only a connection
// tells which of them a request reaches.
func (m *Middleware[Tx]) usesCache() bool {
	if m.cache == nil {
		return false
	}
	schema := m.home.name.Load()
	return schema == nil || *schema != ""
}

// read returns a copy of the key's record, or else the result of its own call of search.
func (c *cache) read(ctx context.Context, key cacheKey, search func(context.Context) (*record, error)) (*record, error) {
	for {
		e, isNew := c.enter(key)
		if isNew {
			return c.fill(ctx, e, search)
		}
		select {
		case <-e.searched:
		case <-ctx.Done():
			return nil, ctx.Err()
		}
		if c.now().Before(e.until) {
			return e.found.clone(), nil
		}
		if e.found != nil {
			return search(ctx)
		}
		// The search has failed, or has acquired the key. One of the waiting copies makes the next.
	}
}

// enter returns the key's entry. The caller must fill a new one.
func (c *cache) enter(key cacheKey) (e *entry, isNew bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e = c.entries[key]; e != nil {
		if !c.isStale(e) {
			return e, false
		}
		c.remove(e)
	}
	e = &entry{key: key, searched: make(chan struct{})}
	c.entries[key] = e
	return e, true
}

func (c *cache) fill(ctx context.Context, e *entry, search func(context.Context) (*record, error)) (*record, error) {
	defer c.publish(e) // also after a panic, or the copies would wait in vain
	asked := c.now()
	found, err := search(ctx)
	if found == nil || err != nil {
		return nil, err
	}
	e.found = found.clone()
	e.until = found.repeatableUntil(asked, c.now())
	e.size = entryOverhead + found.response.size()
	return found, nil
}

// publish wakes the copies that wait for an entry, and keeps the entry if it can answer later ones.
func (c *cache) publish(e *entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	close(e.searched)
	if forgotten := c.entries[e.key] != e; forgotten {
		return
	}
	if e.until.IsZero() || e.size > c.limit {
		c.remove(e)
		return
	}
	e.place = c.kept.PushBack(e)
	c.size += e.size
	c.evict()
}

// evict removes the oldest entries while they are stale or the cache is too large.
func (c *cache) evict() {
	for c.kept.Len() > 0 {
		oldest := c.kept.Front().Value.(*entry)
		if c.size <= c.limit && !c.isStale(oldest) {
			return
		}
		c.remove(oldest)
	}
}

// forget drops the key's entry, even one whose search is still running.
func (c *cache) forget(key cacheKey) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.entries[key]; e != nil {
		c.remove(e)
	}
}

func (c *cache) isStale(e *entry) bool { return e.place != nil && !c.now().Before(e.until) }

func (c *cache) remove(e *entry) {
	delete(c.entries, e.key)
	if e.place != nil {
		c.kept.Remove(e.place)
		c.size -= e.size
	}
}

// repeatableUntil returns how long the record may answer copies of its request, or the zero time.
// The expiry counts from before the search, so it needs no agreement with the database's clock.
func (r *record) repeatableUntil(asked, answered time.Time) time.Time {
	var until time.Time
	switch {
	case r.differs:
		return time.Time{}
	case r.status == statusCompleted:
		until = answered.Add(replayLife)
	case r.status == statusInProgress && !r.leaseEnded:
		until = answered.Add(busyLife)
	default:
		return time.Time{}
	}
	expiresFirst := r.secondsLeft.Valid && r.secondsLeft.Float64 < until.Sub(asked).Seconds()
	if expiresFirst {
		return asked.Add(time.Duration(r.secondsLeft.Float64 * float64(time.Second)))
	}
	return until
}

// clone shares only the body, which nothing changes.
func (r *record) clone() *record {
	own := *r
	own.response.header = r.response.header.Clone()
	return &own
}

// size is in bytes. A decoded header may keep its encoded text in memory.
func (r *response) size() int {
	return cap(r.body) + 2*len(r.storedHeader()) + headerOverhead*len(r.header)
}
