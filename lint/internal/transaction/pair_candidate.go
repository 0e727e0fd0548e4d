// This file finds candidates: pairs of a write and an outbox insert (a row) that share a function. The search uses
// only the results of linking. An abstract interpretation (a run) decides each candidate later.

package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// candidateAt returns the pair whose outbox insert is at a site. The pair stays undecided unless a run reaches it.
func (x *codeIndex) candidateAt(s *link.Site) (Pair, bool) {
	const notReached = "the function is too large to follow, has a goto, " +
		"or reaches the outbox insert or the write by a way that is not followed"
	for _, row := range s.Effects {
		if !x.mayInsert(row) {
			continue
		}
		if write := writeBeside(row, s.In); write != nil {
			return Pair{Write: write, Row: row, Verdict: undecided(notReached, "")}, true
		}
	}
	return Pair{}, false
}

// writeBeside returns the first write of a function that an outbox row may announce, or nil.
func writeBeside(row *link.Effect, f *link.Func) *link.Effect {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if mayBeAnnouncedBy(e, row) {
				return e
			}
		}
	}
	return nil
}

func (x *codeIndex) hasCandidate(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		_, ok := x.candidateAt(s)
		return ok
	})
}

// postponedPairs returns the undecided pairs of a closure that a function stores beside its write:
//
//	save(tx, order)
//	uow.AfterCommit(func(ctx context.Context) { outbox.Add(ctx, event) })
func (x *codeIndex) postponedPairs(closure *link.Func) (pairs []Pair) {
	if !mayBeOutboxHook(closure) {
		return nil
	}
	outerEffects := x.effectsAround(closure)
	firstRow := closure.Effects[slices.IndexFunc(closure.Effects, isOutboxInsert)] // every hook has an insert
	isState := func(e *link.Effect) bool { return changesState(e) || mayBeState(e, firstRow) }
	i := slices.IndexFunc(outerEffects, isState)
	if i < 0 {
		return nil // there is no write to announce
	}
	callsClosure := func(e *link.Effect) bool { return isOutboxInsert(e) && slices.Contains(e.Through(), closure) }
	if slices.ContainsFunc(outerEffects, callsClosure) {
		return nil // the function also calls the closure, so the insert is an ordinary candidate at that call
	}

	write := outerEffects[i]
	for _, row := range closure.Effects {
		if !isOutboxInsert(row) {
			continue
		}
		verdict := undecided(
			fmt.Sprintf("the outbox insert (%s) is in a closure that may run after the write of %s has been committed", row.Sink, write.Object()),
			"insert the row in the transaction of the write, before its commit")
		pairs = append(pairs, Pair{Write: write, Row: row, Verdict: verdict})
	}
	return pairs
}

// effectsAround returns the effects of the declared function around a closure, followed by those of the function
// that directly encloses the closure. The two functions differ only if closures are nested.
func (x *codeIndex) effectsAround(closure *link.Func) []*link.Effect {
	around := slices.Clone(x.declaration(closure).Effects)
	if outer := x.function(closure.Outer); outer != nil {
		around = append(around, outer.Effects...)
	}
	return around
}

// mayBeOutboxHook reports whether a function is a closure that inserts into an outbox,
// writes no state, and takes at most a context. Any other parameter could bring a transaction to the closure.
func mayBeOutboxHook(f *link.Func) bool {
	if !isClosure(f) {
		return false
	}
	onlyInserts := slices.ContainsFunc(f.Effects, isOutboxInsert) && !slices.ContainsFunc(f.Effects, changesState)
	takesData := slices.ContainsFunc(f.Params, func(p effects.Parameter) bool { return p.Type != "context.Context" })
	return onlyInserts && !takesData
}
