package jsonschema

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// An Engine compares JSON Schemas. It is safe for concurrent use. Each
// comparison borrows a compileCache, which keeps what it compiled for the next one.
type Engine struct {
	mu   sync.Mutex
	idle []*compileCache
	keep int // bytes of text
	disk diskCache
}

// Bounds on the schemas that a compileCache keeps compiled, in bytes of their text.
// Compiled, with what was learned about them, they take some twenty times as
// much, and each garbage collection looks at all that. So a compileCache is cleared
// early where it turns to another subject, and late where it does not.
const (
	keptOfOthers = 128 << 10
	minKept      = 2 << 20
	maxKept      = 16 << 20
)

// Keep tells how many bytes of schemas are about to be compared with each other,
// so that they stay compiled.
func (e *Engine) Keep(bytes int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.keep = min(2*bytes, maxKept)
}

// New returns an engine.
func New() *Engine { return &Engine{} }

// maxTime bounds one comparison; its steps are bounded, too. What is not decided
// by then is undecided.
const maxTime = 10 * time.Second

// Compare answers the questions in dirs about two versions. Without a question
// it only says what is wrong with new as it stands. The error means that ctx
// ended; a text that is no schema is a finding, and so is one that takes more
// than ten seconds.
func (e *Engine) Compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error) {
	j, err := e.compare(ctx, old, new, dirs, sem)
	if err == nil && len(new.Opaque) > 0 && slices.ContainsFunc(j.Findings, isDoubt) {
		if rest, ok := e.compareAroundOpaque(ctx, old, new, dirs, sem); ok {
			return rest, nil
		}
	}
	return j, err
}

func (e *Engine) compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error) {
	cache := e.borrow(old, new)
	defer e.giveBack(cache)
	bounded, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	p := cache.pair(old, new, sem)
	c := &comparison{caller: ctx, ctx: bounded, compileCache: cache, old: p.old, new: p.new, before: cache.entry(p.old), after: cache.entry(p.new), dirs: dirs, sem: sem}
	j, err := c.run()
	j.Findings = p.restore(j.Findings)
	return j, err
}

// Renames finds properties that vanish while one with an equal sub-schema, or of their
// type, appears beside them in the same object. The error means that ctx ended.
func (e *Engine) Renames(ctx context.Context, old, new *evctl.Schema) ([]evctl.Finding, error) {
	cache := e.borrow(old, new)
	defer e.giveBack(cache)
	return cache.renames(ctx, &pairing{old: old, new: new}), ctx.Err()
}

// Review finds what is reported against the newest version only: renames, removed
// definitions and ignored changes. The error means that ctx ended.
func (e *Engine) Review(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) ([]evctl.Finding, error) {
	cache := e.borrow(old, new)
	defer e.giveBack(cache)
	p := cache.pair(old, new, sem)
	found := p.restore(append(cache.renames(ctx, p), cache.ignored(ctx, p, sem)...))
	return append(found, cache.uncompared(p, dirs, sem)...), ctx.Err()
}

func (cache *compileCache) renames(ctx context.Context, p *pairing) []evctl.Finding {
	was, is := cache.entry(p.old), cache.entry(p.new)
	if was.latest != nil && is.latest != nil && !mayRename(ctx, was.latest, is.latest) {
		return nil
	}
	sem := evctl.Semantics{Policy: evctl.Strict}
	before, err := cache.compile(ctx, was, sem, false)
	if err != nil {
		return nil
	}
	after, err := cache.compile(ctx, is, sem, false)
	if err != nil {
		return nil
	}
	return renames(ctx, p.old, p.new, before, after)
}

// borrow returns a compileCache to compare two schemas in.
func (e *Engine) borrow(old, new *evctl.Schema) *compileCache {
	cache, keep := e.take()
	if cache == nil {
		return newCompileCache(compile.NewMemo(logic.NewTable()))
	}
	if cache.bytes > max(keep, keptOfOthers) && cache.known(old) == nil && cache.known(new) == nil {
		cache = cache.cleared()
	}
	cache.table.Refill()
	return cache
}

// take returns the compileCache that was given back last, or nil, and what Keep has said.
func (e *Engine) take() (cache *compileCache, keep int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if last := len(e.idle) - 1; last >= 0 {
		cache = e.idle[last]
		e.idle = slices.Delete(e.idle, last, last+1)
	}
	return cache, e.keep
}

func (e *Engine) giveBack(cache *compileCache) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if cache.bytes > max(e.keep, minKept) || cache.table.Len() > maxNodes {
		cache = cache.cleared()
	}
	e.idle = append(e.idle, cache)
}
