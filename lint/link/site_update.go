package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// A siteUpdate adds to one site the effects that are known so far, from all their sources.
type siteUpdate struct {
	*propagator
	site   *Site
	known  map[effectKey]bool  // the effects that the site already has
	counts map[effectClass]int // the number of those effects in each class
}

func newSiteUpdate(p *propagator, s *Site) *siteUpdate {
	u := &siteUpdate{propagator: p, site: s, known: map[effectKey]bool{}, counts: map[effectClass]int{}}
	for _, e := range s.Effects {
		u.known[e.key()] = true
		u.counts[e.class()]++
	}
	return u
}

// add gives the site the effects that it admits.
func (u *siteUpdate) add(found ...*Effect) {
	for _, e := range found {
		if u.admit(e) {
			u.site.Effects = append(u.site.Effects, e)
		}
	}
}

// admit reports whether the site accepts an effect, and counts an accepted one. It refuses duplicates and effects
// beyond the limit of their class. It first binds the effect to the site, because the key and the class depend on that.
func (u *siteUpdate) admit(e *Effect) bool {
	s := u.site
	e.Site = s
	e.InLoop = e.InLoop || s.InLoop
	if e.How == effects.Now { // an effect that the callee runs at once is deferred or asynchronous if the call is
		e.How = s.How
	}
	key := e.key()
	if u.known[key] {
		return false
	}
	class := e.class()
	if u.counts[class] >= maxPerSite {
		s.noteDropped(e)
		return false
	}
	u.known[key] = true
	u.counts[class]++
	return true
}

// run adds the effects from the catalogue, from guesses about unknown callees, from indirect calls and from the targets.
func (u *siteUpdate) run() {
	s := u.site
	if kind, ok := u.graph.decls.declaredEffect(s); ok {
		u.add(s.effectOfCallee(kind, High)) // a directive replaces all analysis of the callee
		return
	}
	if s.trustsCatalogue() {
		u.add(u.classifier.effectsOf(s)...)
	}
	u.add(unfollowedEffects(u.graph, s)...)
	u.add(s.indirectEffects()...)
	if callsFuncValue := s.Called.Kind != effects.Unknown; callsFuncValue {
		u.add(parameterCalls(s.Called, Effect{Arg: noArg, Retried: s.isRetried(), Confidence: High})...)
		u.addWrappedCallees()
	}
	if !u.publishesThroughOutbox() {
		u.addTargetEffects()
	}
}

// addTargetEffects adds the effects of the site's callees and callbacks.
func (u *siteUpdate) addTargetEffects() {
	for i := 0; i < len(u.site.Targets); i++ { // a callee may add callbacks to the list
		t := u.site.Targets[i]
		if t.Library {
			u.addLibraryEffects(t)
		} else {
			newCallEdge(u, t).inheritEffects()
		}
	}
}

// addLibraryEffects adds the effects of a library's method that the site reaches through
// an interface or a function value.
func (u *siteUpdate) addLibraryEffects(library Target) {
	s := u.site
	if s.isCatalogued() && !s.hasGuessedEffects() {
		return // the catalogue describes the interface itself
	}
	for _, e := range u.classifier.effectsOf(s.asDirectCall(library)) {
		if !library.Concrete {
			e.Confidence = min(e.Confidence, Medium)
		}
		u.add(e)
	}
}

// publishesThroughOutbox reports whether the site is a catalogued publish on an interface value that
// is known to write to an outbox. The other implementations of the interface then do not count.
// It reports false if all targets write to an outbox anyway, because their own effects then describe the call.
func (u *siteUpdate) publishesThroughOutbox() bool {
	s := u.site
	publishesOnInterface := s.Iface != nil && s.Has(catalog.Publish)
	if !publishesOnInterface || s.reachesOnlyOutboxes() {
		return false
	}
	return usesOutboxPublisher(u.graph, s)
}

// trustsCatalogue reports whether the catalogue's entry applies to the site. The bodies of the callees
// overrule the entry in two cases: the entry is only a guess, or the entry
// names a publish while all callees write to an outbox.
func (s *Site) trustsCatalogue() bool {
	if s.hasGuessedEffects() && slices.ContainsFunc(s.Targets, Target.isCallee) {
		return false
	}
	publishGoesToOutbox := s.Has(catalog.Publish) && s.reachesOnlyOutboxes()
	return !publishGoesToOutbox
}

// effectOfCallee returns an effect whose sink is the site's callee.
func (s *Site) effectOfCallee(kind catalog.Effect, confidence Confidence) *Effect {
	name := s.calleeName()
	return &Effect{Kind: kind, Sink: name, Func: name, Arg: noArg, Confidence: confidence}
}

// isRetried reports whether the site's function runs the site again after a failure:
// in a loop, or by recursion if the function is named for retrying.
func (s *Site) isRetried() bool {
	if s.hasNote(note.RetryLoop) {
		return true
	}
	return mentions(s.In.Name, "retry") && s.In.callsItself()
}
