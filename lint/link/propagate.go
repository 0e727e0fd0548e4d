package link

import (
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// A propagator computes the effects of all functions, from callees to callers.
type propagator struct {
	graph      *callGraph
	narrower   *narrower
	classifier *classifier
	pairs      *pairFinder

	candidate Effect // scratch space for the effect that a site is inheriting, so that a refused effect needs no allocation
}

// Limits of the propagation. Only the first effects of a class are kept: a rule needs one example.
const (
	maxPerSite = 4  // effects of a class at one site
	maxPerFunc = 24 // effects of a class in one function
	maxRounds  = 32 // rounds over a group of recursive functions; if the group needs more, its first function counts as skipped
)

// run computes the effects and the write-publish pairs of each component: a single function,
// or a group of mutually recursive functions. Callees must come first.
func (p *propagator) run(components [][]*Func) {
	for _, component := range components {
		p.runToFixpoint(component)
		for _, f := range component {
			knownMeets := len(p.pairs.meets)
			p.pairs.judge(f)
			if foundDualWrite := len(p.pairs.meets) > knownMeets; foundDualWrite {
				// A reported publish has a new key and class. The result is dropped, because the rounds are over.
				f.collectEffects()
			}
		}
	}
}

// runToFixpoint updates the functions of a component until none gains an effect.
func (p *propagator) runToFixpoint(component []*Func) {
	for range maxRounds {
		changed := false
		for _, f := range component {
			if p.update(f) {
				changed = true
			}
		}
		if !changed || !isRecursive(component) { // without recursion, one round is complete
			return
		}
	}
	p.graph.skipped = append(p.graph.skipped, component[0].Key)
}

// isRecursive reports whether the effects of a component may depend on its own effects.
// That also holds for a middleware, which wraps handlers: it inherits
// their writes only once it is known to publish.
func isRecursive(component []*Func) bool {
	isMutuallyRecursive := len(component) > 1
	return isMutuallyRecursive || component[0].callsItself() || component[0].Wraps()
}

// update computes the effects and the order of a function's sites, and reports whether the function gained an effect.
func (p *propagator) update(f *Func) bool {
	for _, s := range f.Sites {
		newSiteUpdate(p, s).run()
	}
	f.orderSites()
	return f.collectEffects()
}

// collectEffects adds the effects of the function's sites to its own, and reports whether any is new.
// Effects with equal keys are duplicates. A class groups similar effects, so that maxPerFunc can limit them.
func (f *Func) collectEffects() bool {
	known := map[effectKey]bool{}
	for _, e := range f.Effects {
		known[e.key()] = true
	}
	before := len(f.Effects)
	counts := map[effectClass]int{}
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			e.InTx = e.InTx || s.InTx // orderSites sets s.InTx only after the site has got its effects
			key, class := e.key(), e.class()
			switch {
			case known[key]: // a duplicate is not added again, but counts toward the limit
			case counts[class] < maxPerFunc:
				known[key] = true
				f.Effects = append(f.Effects, e)
			default:
				s.noteDropped(e)
			}
			counts[class]++
		}
	}
	return len(f.Effects) > before
}

// noteDropped records that a limit dropped an effect of the site, if the effect has a table or a
// handle. Rules compare these, so no other effect of the class can stand for the dropped effect.
func (s *Site) noteDropped(e *Effect) {
	matters := e.Table != "" || e.Tx.Kind != effects.Unknown
	if matters && !s.hasNote(note.Truncated) {
		s.addNote(note.Truncated, e.Sink)
	}
}
