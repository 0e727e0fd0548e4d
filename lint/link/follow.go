package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file walks the control flow forwards from a call site. The body of a function is a tree of steps
// ([effects.Step]): calls (Do), returns (Exit), breaks and continues (Leave), branches, loops, and closures that
// are called in place (Scope).

// A Passage is a step that control reaches after a site.
type Passage struct {
	effects.Step
	Again    bool // in a later iteration of a loop around the site
	Handling bool // in an arm that the failure of the site selects
	Inner    bool // in a closure that is called in place; an Exit leaves only the closure
}

// Follow visits the steps that can come after a site. In the site's own iteration, it leaves out
// the arms for which skips returns true. A path ends where visit returns false.
// Follow reports whether some path reaches the end of the function's body.
func (s *Site) Follow(skips func(effects.Arm) bool, visit func(Passage) bool) bool {
	w := successorWalk{start: s.Index, skips: skips, visit: visit}
	const reached = false // the body begins before the site
	reachesEnd := w.sequence(s.In.Body, reached, Passage{}).next
	return reachesEnd
}

// A successorWalk walks a body from its beginning, and visits the steps that are reachable from a site.
// Its methods share two parameters. The flag reached means that a path from the site enters the steps.
// The Passage at holds the current step, with the flags that the enclosing steps have set.
type successorWalk struct {
	start   int  // the index of the site
	started bool // the walk has passed the site
	skips   func(effects.Arm) bool
	visit   func(Passage) bool
}

// continuations holds the ways in which the paths from the site leave some steps.
type continuations struct {
	next  bool // to the following step
	exit  bool // by a return
	leave bool // by a break or a continue
}

func (c continuations) union(other continuations) continuations {
	return continuations{next: c.next || other.next, exit: c.exit || other.exit, leave: c.leave || other.leave}
}

func (w *successorWalk) sequence(steps []effects.Step, reached bool, at Passage) continuations {
	var after continuations
	for _, step := range steps {
		pathsHaveEnded := w.started && !reached // before the site, the walk goes on in order to find it
		if pathsHaveEnded {
			break
		}
		at.Step = step
		if reached {
			reached = w.visit(at)
		}
		end := w.step(reached, at)
		after = after.union(end)
		reached = end.next
	}
	after.next = reached
	return after
}

// step walks one step. The step of the site itself starts the paths.
func (w *successorWalk) step(reached bool, at Passage) continuations {
	switch at.Op {
	case effects.Do:
		if at.Site == w.start && !w.started {
			w.started = true
			return continuations{next: true}
		}
	case effects.Exit:
		return continuations{exit: reached}
	case effects.Leave:
		return continuations{leave: reached}
	case effects.Scope:
		at.Inner = true
		end := w.sequence(at.Steps, reached, at)
		return continuations{next: end.next || end.exit}
	case effects.Loop:
		return w.loop(reached, at)
	case effects.Branch:
		return w.branch(reached, at)
	}
	return continuations{next: reached}
}

// loop walks the body of a loop. If the body contains the site, it walks the next iteration too.
func (w *successorWalk) loop(reached bool, at Passage) continuations {
	end := w.sequence(at.Steps, reached, at)
	endsIteration := end.next || end.leave
	pathStartsInBody := !reached && endsIteration
	if pathStartsInBody {
		at.Again = true
		const reachedAgain = true
		w.sequence(at.Steps, reachedAgain, at)
	}
	return continuations{next: reached || endsIteration, exit: end.exit}
}

func (w *successorWalk) branch(reached bool, at Passage) continuations {
	var after continuations
	for _, arm := range at.Arms {
		inside := at
		inside.Handling = at.Handling || slices.Contains(arm.Failed, w.start)
		// The function skips knows only the site's own run, so it cannot rule out an arm of a later iteration.
		skipped := reached && !at.Again && w.skips(arm)
		after = after.union(w.sequence(arm.Steps, reached && !skipped, inside))
	}
	return after
}
