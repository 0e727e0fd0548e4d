// This file maps the effect of a callee to the effects that linking has given its callers.

package transaction

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// liftToStack fills u.effectIn. If create calls save, which calls tx.Exec, then the effect in save is at
// the call of Exec, and the effect in create is at the call of save.
func (u *use) liftToStack(top *frame, where place) {
	u.direct = u.effect
	u.effectIn = map[*frame]*link.Effect{}
	u.guessed = top.guessed
	ownsEffect := where == inTopFunction // u.effect is at a site of f already, and needs no lifting
	for f := top; f != nil; f = f.caller {
		if ownsEffect {
			u.effectIn[f] = u.effect
		} else if e := lift(u.effect, f); e != nil {
			u.effect = e
			u.effectIn[f] = e
		}
		ownsEffect = f.inline // an inline literal shares the sites of its caller
	}
}

// lift finds a callee's effect (inner) among the effects of the call that frame f is executing. It returns nil if f
// only runs a callback, because the effect then belongs to the caller that passed the callback.
func lift(inner *link.Effect, f *frame) *link.Effect {
	if f.site == nil { // the function has made no call yet, or linking has no facts about its call
		return nil
	}
	for _, e := range f.site.Effects {
		if inheritsFrom(e, inner) {
			return e
		}
	}
	if isOfPassedCallback(inner, f.caller) {
		return nil
	}
	if takesSQLFromCaller(inner) { // the caller's effect has the statement filled in
		for _, e := range f.site.Effects {
			leadsToSameStatement := isInherited(e) && e.At() == inner.At()
			if leadsToSameStatement {
				return e
			}
		}
	}
	return synthesize(inner, f.site)
}

// isOfPassedCallback reports whether a frame, or one of its callers, passes the callback that has an effect.
func isOfPassedCallback(inner *link.Effect, f *frame) bool {
	passes := func(e *link.Effect) bool { return inheritsFrom(e, inner) && comesFromCallback(e) }
	for ; f != nil; f = f.caller {
		if f.site != nil && slices.ContainsFunc(f.site.Effects, passes) {
			return true
		}
	}
	return false
}

// synthesize returns an effect that a site lacks, because linking
// has merged it with an equal effect or has not resolved the call.
func synthesize(inner *link.Effect, s *link.Site) *link.Effect {
	e := *inner
	e.Site = s
	e.Next = inner
	e.Arg = -1                // the effect of the callee, not of a callback
	if e.How == effects.Now { // a go or defer statement at the site also delays the callee's effect
		e.How = s.How
	}
	return &e
}

// inheritsFrom reports whether outer is a caller's copy of the effect inner.
func inheritsFrom(outer, inner *link.Effect) bool { return outer.Next == inner }

// comesFromCallback reports whether a site has an effect through a function among its arguments.
func comesFromCallback(e *link.Effect) bool { return e.Arg >= 0 }
