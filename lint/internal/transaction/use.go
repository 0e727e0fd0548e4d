package transaction

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A use is one execution of a statement, or of a begin.
type use struct {
	leaf, effect *link.Effect            // as recorded, and as the whole run sees it
	seen         map[*frame]*link.Effect // as each function in progress sees it
	handle       value
	open         value // the transactions that are surely open
	late         bool  // the handle is a transaction that has surely ended
	guessed      bool  // see frame
	paired       bool
	guarded      bool  // a resumed attempt may skip it
	afterPoint   bool  // it may follow a recovery point, and no KeepWrites
	proof        *Pair // of an outbox insert that is safe so far
	goroutine    int
	doubt        string // why the statement may miss the commit of its transaction
}

// see puts the effect of a use into the words of each function in progress. The effect is that of
// the frame in, or of a callee that has no frame.
func (r *run) see(u *use, in *frame) {
	u.leaf, u.seen, u.guessed = u.effect, map[*frame]*link.Effect{}, r.top.guessed
	for f, own := r.top, in != nil; f != nil; f, own = f.caller, f.inline {
		if own {
			u.seen[f] = u.effect
		} else if e := lift(u.effect, f); e != nil {
			u.effect, u.seen[f] = e, e
		}
	}
}

// record adds a use.
func (r *run) record(u *use, in *frame) {
	r.see(u, in)
	for _, t := range r.begun {
		if r.cells[cell{t, openCell}].equal(text("true")) && !u.open.has(t) {
			u.open = append(u.open, t)
		}
	}
	u.late = u.handle.all(tx) && u.handle.every(func(t *thing) bool { return r.cells[cell{t, openCell}].equal(text("false")) })
	u.goroutine = r.goroutine
	for _, t := range u.handle {
		switch {
		case t.kind != tx:
		case t.begin == nil && u.goroutine != 0 || t.begin != nil && t.begin.goroutine != u.goroutine:
			u.doubt = "runs in a goroutine, which may outlast its transaction"
		case r.cells[cell{t, doneCell}].has(text("true")[0]):
			u.doubt = "may follow the commit of its transaction"
		}
	}
	r.uses = append(r.uses, u)
	if writes(u.effect) && u.isLent() {
		r.noteLentWrite(u)
	}
	if writes(u.effect) && u.isLent() && r.written() == r.unwritten {
		r.set(cell{r.world, wroteCell}, value{{kind: failure, wrote: u}})
	}
}

// lift returns the effect of a function's call in progress that stands for the effect of a callee.
// It returns nil if the function only runs a callback: the effect is that of the caller who passed it.
func lift(inner *link.Effect, f *frame) *link.Effect {
	if f.site == nil {
		return nil
	}
	for _, e := range f.site.Effects {
		if e.Next == inner {
			return e
		}
	}
	for g := f.caller; g != nil; g = g.caller {
		if g.site != nil && slices.ContainsFunc(g.site.Effects, func(e *link.Effect) bool { return e.Next == inner && e.Arg >= 0 }) {
			return nil
		}
	}
	for _, e := range f.site.Effects {
		if inner.SQL.Kind == effects.Param && e.Next != nil && e.At() == inner.At() {
			return e
		}
	}
	e := *inner // linking has merged it with an equal effect, or has not resolved the call
	e.Site, e.Next, e.Arg = f.site, inner, -1
	if e.How == effects.Now {
		e.How = f.site.How
	}
	return &e
}

func (u *use) isLent() bool {
	return len(u.handle) > 0 && u.handle.every(func(t *thing) bool { return t.lent })
}

// isPool reports whether a thing is a pool, or is taken for one because it is kept from before the run or has begun a transaction.
func (t *thing) isPool() bool { return t.kind == pool || t.kind == outside && (!t.given || t.began) }

// mayBeTx reports whether a thing is taken for a pool, but is a transaction if a caller gives one: its begin is then a savepoint.
func (t *thing) mayBeTx() bool { return t.began && t.given }

// isOwn reports whether a thing is a transaction that the run began.
func (t *thing) isOwn() bool { return t.begin != nil || t.lent }

func (v value) every(is func(*thing) bool) bool {
	return !slices.ContainsFunc(v, func(t *thing) bool { return !is(t) })
}

// apart reports whether a handle surely is none of the transactions of another.
func (v value) apart(other value) bool {
	return v.every(func(t *thing) bool { return t.isPool() || t.isOwn() && other.every((*thing).isOwn) && !other.has(t) })
}

// mayShare reports whether a caller could put a handle that is taken for a pool into the transaction of another.
func (v value) mayShare(other value) bool {
	return !v.all(pool) && !other.every((*thing).isOwn) || slices.ContainsFunc(v, (*thing).mayBeTx)
}

// joiner returns a function that gives a use the handles of all that one call of f has on its table. They may be
// alternatives, such as a statement on the context's transaction and its fall-back to the pool.
func joiner(uses []*use, f *frame) func(*use) *use {
	type statement struct {
		site    *link.Site
		arg     int
		table   string
		kind    catalog.Effect
		inserts bool
	}
	of := func(e *link.Effect) statement { return statement{e.Site, e.Arg, e.Table, e.Kind, inserts(e)} }
	groups := map[statement]*use{}
	for _, u := range uses {
		if e := u.seen[f]; e != nil {
			groups[of(e)] = u.with(cmp.Or(groups[of(e)], u))
		}
	}
	return func(u *use) *use { return u.with(groups[of(u.seen[f])]) }
}

// with returns a use that also has the handles and doubts of another.
func (u use) with(other *use) *use {
	u.handle, u.late = union(u.handle, other.handle), u.late && other.late
	u.doubt, u.goroutine = cmp.Or(u.doubt, other.doubt), max(u.goroutine, other.goroutine)
	return &u
}

// doubted returns the verdict on a use that has a doubt.
func (u *use) doubted(e *link.Effect) Verdict {
	return undecided(fmt.Sprintf("the write of %s (%s) %s", e.Object(), e.Sink, u.doubt), "write before the commit, in the goroutine that holds the transaction")
}

// transaction names the transaction of a use.
func (u *use) transaction() string {
	switch t := u.handle[0]; {
	case t.lent:
		return "the transaction of pavedroad"
	case t.begin != nil:
		at := t.begin.leaf.Site.Pos
		return fmt.Sprintf("the transaction that begins at %s:%d", path.Base(at.File), at.Line)
	}
	return "the transaction that the function is given"
}
