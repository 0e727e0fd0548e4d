package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A Handling says where a handler of pavedroad writes.
type Handling struct {
	State   State
	Effect  *link.Effect // that decides the state: a write, or the begin of another transaction; nil if nothing is written
	Reason  string       // unless it is unsafe
	Refusal *Refusal     // the first that follows a write, or nil
}

// Handler runs a handler of the idempotency middleware or of an inbox. What only runs after a
// failure or in a goroutine is not its work.
func (x *Index) Handler(h *link.Func, inbox bool) Handling {
	if !slices.ContainsFunc(h.Effects, writes) {
		return Handling{}
	}
	r := x.start(h, inbox)
	out := Handling{Refusal: r.refusal}
	for _, u := range r.uses {
		e := u.seen[r.root]
		if e == nil || !writes(e) || givesUp(e.Site) && !u.isLent() && !followsRead(e.Site) || e.How == effects.Go {
			continue
		}
		next, handle := Handling{Unsafe, e, "", r.refusal}, u.joined(r.uses, r.root).handle
		switch {
		case handle.every(func(t *thing) bool { return t.lent }):
			next.State, next.Reason = Safe, "every write is in the transaction of pavedroad"
		case !handle.every(func(t *thing) bool { return t.isPool() || t.begin != nil }):
			next.State, next.Reason = Undecided, fmt.Sprintf("the write of %s (%s) could not be followed to the transaction of pavedroad", e.Object(), e.Path())
		case givesUp(e.Site):
			next.State, next.Reason = Undecided, fmt.Sprintf("the write of %s (%s) is outside the transaction of pavedroad, and may record a failure or create a missing row", e.Object(), e.Path())
		case handle[0].begin != nil:
			next.Effect = handle[0].begin.effect
		}
		if next.State == Unsafe && x.leak(r.assumed) != "" {
			next.State, next.Reason = Undecided, x.leak(r.assumed)
		}
		if out.Effect == nil || next.State > out.State || next.State == out.State && out.Effect.Kind == catalog.Outbox {
			out = next
		}
	}
	if i := slices.IndexFunc(h.Effects, writes); !r.complete() && out.State == Safe && i >= 0 {
		return Handling{Undecided, h.Effects[i], "the handler is too large to follow, or has a goto", r.refusal}
	}
	return out
}

// givesUp reports whether a site stands on an error path that does not return to the work.
func givesUp(s *link.Site) bool {
	return len(s.Arms) > 0 && !slices.ContainsFunc(s.In.Sites, func(next *link.Site) bool { return len(next.Arms) == 0 && leads(s, next) })
}

// followsRead reports whether the last effect before a site is a read, which may have found no row.
func followsRead(s *link.Site) bool {
	for _, before := range slices.Backward(s.In.Sites[:s.Index]) {
		if s.Turn.Has(before.Index) && len(before.Effects) > 0 {
			return has(before.Effects, catalog.Read) && !slices.ContainsFunc(before.Effects, writes)
		}
	}
	return false
}
