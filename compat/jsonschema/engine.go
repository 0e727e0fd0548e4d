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
// comparison borrows a workshop, which keeps what it compiled for the next one.
type Engine struct {
	mu    sync.Mutex
	idle  []*workshop
	keep  int // bytes of text
	shelf shelf
}

// Bounds on the schemas that a workshop keeps compiled, in bytes of their text.
// Compiled, with what was learned about them, they take some twenty times as
// much, and each garbage collection looks at all that. So a workshop is cleared
// early where it turns to another subject, and late where it does not.
const (
	keptOfOthers = 128 << 10
	minKept      = 2 << 20
	maxKept      = 32 << 20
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
	w := e.borrow(old, new)
	defer e.giveBack(w)
	bounded, cancel := context.WithTimeout(ctx, maxTime)
	defer cancel()
	c := &comparison{caller: ctx, ctx: bounded, workshop: w, old: old, new: new, before: w.piece(old), after: w.piece(new), dirs: dirs, sem: sem}
	return c.run()
}

// Renames finds properties that vanish while one with an equal sub-schema
// appears beside them in the same object. The error means that ctx ended.
func (e *Engine) Renames(ctx context.Context, old, new *evctl.Schema) ([]evctl.Finding, error) {
	w := e.borrow(old, new)
	defer e.giveBack(w)
	was, is := w.piece(old), w.piece(new)
	if was.latest != nil && is.latest != nil && !mayRename(ctx, was.latest, is.latest) {
		return nil, ctx.Err()
	}
	sem := evctl.Semantics{Policy: evctl.Strict}
	before, err := w.compile(ctx, was, sem, false)
	if err != nil {
		return nil, ctx.Err()
	}
	after, err := w.compile(ctx, is, sem, false)
	if err != nil {
		return nil, ctx.Err()
	}
	return renames(ctx, old, new, before, after), ctx.Err()
}

// borrow returns a workshop to compare two schemas in.
func (e *Engine) borrow(old, new *evctl.Schema) *workshop {
	w, keep := e.take()
	if w == nil {
		return newWorkshop(compile.NewMemo(logic.NewTable()))
	}
	if w.bytes > max(keep, keptOfOthers) && w.known(old) == nil && w.known(new) == nil {
		w = w.cleared()
	}
	w.table.Refill()
	return w
}

// take returns the workshop that was given back last, or nil, and what Keep has said.
func (e *Engine) take() (w *workshop, keep int) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if last := len(e.idle) - 1; last >= 0 {
		w = e.idle[last]
		e.idle = slices.Delete(e.idle, last, last+1)
	}
	return w, e.keep
}

func (e *Engine) giveBack(w *workshop) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if w.bytes > max(e.keep, minKept) || w.table.Len() > maxNodes {
		w = w.cleared()
	}
	e.idle = append(e.idle, w)
}
