package catalog

import (
	"context"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"
)

// Limits of all requests together, in bytes of text. Parsing and comparing take 100 to 300 times
// the text. Small requests have a budget of their own, so that they never wait behind large ones.
const (
	smallRequest = 64 << 10
	smallSchemas = 1 << 20
	largeSchemas = 2 << 20
	largeBodies  = 32 << 20
	spareBodies  = 16 << 20
	largeAnswers = 32 << 20
	maxWait      = 15 * time.Second // for each budget; a connection allows 30 s for the body
)

// A budget is a number of bytes that requests take in the order of their arrival.
type budget struct {
	size int
	free *semaphore.Weighted
}

func newBudget(size int) *budget { return &budget{size, semaphore.NewWeighted(int64(size))} }

// A request takes from these in their order, and from only one of the two for schemas,
// so no two requests wait for each other.
type budgets struct {
	bodies, spare, small, large, answers *budget
}

func newBudgets() budgets {
	return budgets{newBudget(largeBodies), newBudget(spareBodies), newBudget(smallSchemas), newBudget(largeSchemas), newBudget(largeAnswers)}
}

// A share is what a request holds of a budget.
type share struct {
	mu    sync.Mutex
	of    *budget
	bytes int
}

func (s *share) release() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.giveBack()
}

func (s *share) giveBack() {
	if s.of != nil {
		s.of.free.Release(int64(s.bytes))
	}
	s.of, s.bytes = nil, 0
}

// take replaces a smaller share. A request that needs more than the whole budget runs alone.
func (s *share) take(ctx context.Context, of *budget, bytes int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if bytes = min(bytes, of.size); bytes <= s.bytes {
		return nil
	}
	s.giveBack()
	if !of.free.TryAcquire(int64(bytes)) {
		limited, cancel := context.WithTimeout(ctx, maxWait)
		defer cancel()
		if of.free.Acquire(limited, int64(bytes)) != nil {
			return Errorf(CodeBusy, "The server is working on too many schemas. Retry later.")
		}
	}
	s.of, s.bytes = of, bytes
	return nil
}

// grow enlarges a share if that needs no wait.
func (s *share) grow(of *budget, bytes int) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !of.free.TryAcquire(int64(max(bytes-s.bytes, 0))) {
		return false
	}
	s.of, s.bytes = of, max(bytes, s.bytes)
	return true
}

// Reserve waits until the request may parse so many bytes of schemas, until its Visit is closed.
func (c *Catalog) Reserve(ctx context.Context, bytes int) error {
	v := visitOf(ctx)
	if v == nil || v.proposing {
		return nil
	}
	if bytes <= smallRequest {
		return v.schemas.take(ctx, c.budgets.small, bytes)
	}
	return v.schemas.take(ctx, c.budgets.large, bytes)
}

// reserveFor reserves for all work on a proposal at once, because that work takes locks, and
// must not wait for the budget while it holds them.
func (c *Catalog) reserveFor(ctx context.Context, b basis, r Request) error {
	v := visitOf(ctx)
	if v == nil || b.textOnly {
		return nil
	}
	_, all := c.cost(b, r)
	err := c.Reserve(ctx, all)
	v.proposing = err == nil
	return err
}

// cost returns the bytes that the request's own schema counts for, and those with its subject's versions.
func (c *Catalog) cost(b basis, r Request) (own, all int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	largest, history, seen := len(r.Text), 0, map[*Schema]bool{}
	referred := c.state.referredBytes(contextOf(b.subject), r.References, seen)
	own = len(r.Text) + referred
	for _, e := range b.versions {
		largest, history = max(largest, len(e.Text)), history+len(e.Text)
		referred += c.state.referredBytes(e.Context, e.References, seen)
	}
	return own, largest + referred + history/8 // versions are parsed in turn, and only their compiled forms add up
}

// find proposes a request and searches for it. A small request for a large subject first searches
// by text only, which parses no stored version, so that it does not wait behind large requests.
func (c *Catalog) find(ctx context.Context, b basis, r Request, search func(*proposal) (Entry, bool)) (p *proposal, e Entry, found bool, err error) {
	own, all := c.cost(b, r)
	for b.textOnly = own <= smallRequest && all > smallRequest; ; b.textOnly = false {
		if p, err = c.propose(ctx, b, r); err == nil {
			e, found = search(p)
		}
		if found || !b.textOnly || HasCode(err, CodeBusy) {
			return p, e, found, err
		}
	}
}

// referredBytes returns the size of the schemas that references lead to, without those seen before.
func (s *state) referredBytes(home string, refs []Reference, seen map[*Schema]bool) (bytes int) {
	for _, ref := range refs {
		if v, err := s.find(within(home, ref.Subject), ref.Version, WithDeleted); err == nil {
			if target := s.schemas[v.idKey()]; !seen[target] {
				seen[target] = true
				bytes += len(target.Text) + s.referredBytes(target.Context, target.References, seen)
			}
		}
	}
	return bytes
}

// ReserveAnswer waits until the request may encode so many bytes of schemas. Only large answers
// wait, and only for each other.
func (c *Catalog) ReserveAnswer(ctx context.Context, bytes int) error {
	if bytes <= smallRequest {
		return nil
	}
	if v := visitOf(ctx); v != nil {
		return v.answer.take(ctx, c.budgets.answers, bytes)
	}
	return nil
}

// Body returns a request body that, once it proves large, is charged for the bytes that have arrived.
// Bodies that waited for each other's bytes would never end. So one that finds the budget used up waits
// until the spare budget can hold its whole length, which is negative if unknown. A refusal is the error of Read.
func (c *Catalog) Body(v *Visit, body io.ReadCloser, length, limit int64) io.ReadCloser {
	if length < 0 || length > limit {
		length = limit
	}
	return &admittedBody{ReadCloser: body, visit: v, budgets: &c.budgets, length: int(length)}
}

type admittedBody struct {
	io.ReadCloser
	visit        *Visit
	budgets      *budgets
	length, read int
	spare        bool
}

func (b *admittedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.read += n; b.read <= smallRequest || b.spare || b.visit.body.grow(b.budgets.bodies, b.read) {
		return n, err
	}
	if err := b.visit.spareBody.take(b.visit, b.budgets.spare, b.length); err != nil {
		_, _ = io.Copy(io.Discard, b.ReadCloser) // a client that is still sending would miss the answer
		return 0, err
	}
	b.spare = true
	return n, err
}
