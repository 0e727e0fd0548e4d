package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A Passage is a step that control reaches after a site.
type Passage struct {
	effects.Step
	Again    bool // in a later turn of a loop around the site
	Handling bool // in an arm that the failure of the site selects
	Inner    bool // in a literal that is called where it stands, which an Exit leaves
}

// Follow visits the steps that can come after a site, without the arms that skips excludes in the site's own turn.
// A path ends where visit returns false. Follow reports whether some path reaches the end of the function's body.
func (s *Site) Follow(skips func(effects.Arm) bool, visit func(Passage) bool) bool {
	t := trail{site: s.Index, skips: skips, visit: visit}
	return t.run(s.In.Body, false, Passage{}).next
}

type trail struct {
	site   int
	skips  func(effects.Arm) bool
	visit  func(Passage) bool
	passed bool // the walk has come by the site
}

// ends holds the ways by which the paths from the site leave some steps.
type ends struct{ next, exit, leave bool }

// run walks steps. On means that a path from the site enters them.
func (t *trail) run(steps []effects.Step, on bool, at Passage) (out ends) {
	for _, at.Step = range steps {
		if !on && t.passed {
			break
		}
		end := t.step(on && t.visit(at), at)
		on, out.exit, out.leave = end.next, out.exit || end.exit, out.leave || end.leave
	}
	out.next = on
	return out
}

func (t *trail) step(on bool, at Passage) (out ends) {
	switch at.Op {
	case effects.Do:
		starts := at.Site == t.site && !t.passed
		t.passed = t.passed || starts
		return ends{next: on || starts}
	case effects.Exit:
		return ends{exit: on}
	case effects.Leave:
		return ends{leave: on}
	case effects.Scope:
		at.Inner = true
		out = t.run(at.Steps, on, at)
		return ends{next: out.next || out.exit}
	case effects.Loop:
		out = t.run(at.Steps, on, at)
		repeats := !on && (out.next || out.leave)
		if at.Again = true; repeats {
			t.run(at.Steps, true, at)
		}
		return ends{next: on || repeats, exit: out.exit}
	case effects.Branch:
		for _, arm := range at.Arms {
			inside := at
			inside.Handling = at.Handling || slices.Contains(arm.Failed, t.site)
			end := t.run(arm.Steps, on && (at.Again || !t.skips(arm)), inside)
			out = ends{out.next || end.next, out.exit || end.exit, out.leave || end.leave}
		}
		return out
	}
	return ends{next: on}
}

// A failure says how a call ends whenever it has a certain effect.
type failure int8

const (
	anyEnding   failure = iota
	negative            // with false or nil, which may or may not tell of a failure
	refusal             // with false or nil, after an error
	likelyError         // with what a function makes of an error, which may be nil
	errorResult         // with an error
)

// failure returns how the function of a write or a publish ends whenever it has that effect.
func (e *Effect) failure() failure {
	s := e.Site
	if e.Kind != catalog.Publish && e.Kind != mayPublish && !e.IsWrite() || e.How != effects.Now || e.Apart {
		return anyEnding
	}
	if s.endings == nil {
		s.endings = &[2]failure{s.ending(false), s.ending(true)}
	}
	always, afterFailure := s.endings[0], s.endings[1]
	if e.failing >= likelyError {
		return max(always, min(e.failing, afterFailure))
	}
	return always
}

// ending returns how the function ends on all paths from a site, or on all from its failure.
func (s *Site) ending(failed bool) failure {
	least, exits := errorResult, false
	goesOn := s.Follow(func(arm effects.Arm) bool { return failed && s.succeeded(arm) }, func(at Passage) bool {
		if at.Op != effects.Exit || at.Inner {
			return least != anyEnding
		}
		switch exits = true; {
		case at.Error && (at.Fails || failed && !at.Again && slices.Contains(at.Failed, s.Index)):
		case at.Error && at.Passes:
			least = min(least, likelyError)
		case at.Fails && len(s.Arms) > 0:
			least = min(least, refusal)
		case at.Fails && endsOtherwise(s.In.Body):
			least = min(least, negative)
		default:
			least = anyEnding
		}
		return false
	})
	if goesOn || !exits {
		return anyEnding
	}
	return least
}

// endsOtherwise reports whether the last step of a body returns something other than false or nil.
func endsOtherwise(body []effects.Step) bool { return !body[len(body)-1].Fails }

func (s *Site) succeeded(arm effects.Arm) bool { return slices.Contains(arm.Succeeded, s.Index) }

// excludes reports whether an effect happens only if its call fails, and that failure leads to
// another effect in no turn of its own.
func (e *Effect) excludes(other *Effect) bool {
	if e.failing < likelyError || !other.Site.Turn.Has(e.Site.Index) {
		return false
	}
	reached := false
	e.Site.Follow(e.Site.succeeded, func(at Passage) bool {
		reached = reached || at.Op == effects.Do && at.Site == other.Site.Index && !at.Again
		return !at.Again
	})
	return !reached
}
