package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file walks the control flow forwards from a call site. The body of a function is a tree of steps
// ([effects.Step]): calls (Do), returns (Exit), breaks and continues (Leave), branches, loops, and closures that
// are called in place (Scope). The walk visits a defer statement (Defer), but does not enter the deferred steps.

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
//
// Follow treats a break like a continue, so it may visit a step that no run reaches.
// To end a path at a break, visit must return false there; see [effects.Step.Breaks].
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
		isStart := at.Site == w.start
		if isStart && !w.started { // in a later iteration, the site is a call like any other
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
		return continuations{next: end.next || end.exit} // a return leaves only the closure
	case effects.Loop:
		return w.loop(reached, at)
	case effects.Branch:
		return w.branch(reached, at)
	}
	return continuations{next: reached}
}

// loop walks the body of a loop. One walk suffices for a path that enters the loop from outside.
// A path that starts in the body reaches the steps above the site only in the next iteration:
//
//	for {
//		fetch()  // visited only in the next iteration
//		handle() // the site
//		commit() // visited in both iterations
//	}
func (w *successorWalk) loop(entered bool, at Passage) continuations {
	body := w.sequence(at.Steps, entered, at)
	// A break counts as a continue on purpose: after either, the path goes on both to the next iteration
	// and to the step after the loop. When in doubt, the walk keeps a path, and visit may end it.
	endsIteration := body.next || body.leave
	if entered {
		return continuations{next: true, exit: body.exit} // the body may not run at all
	}
	// No path has entered the loop, so a path that ends an iteration must have started in the body, at the site.
	if endsIteration {
		w.nextIteration(at)
	}
	return continuations{next: endsIteration, exit: body.exit}
}

// nextIteration visits the body of a loop once more, from its first step. It drops the continuations of that walk,
// because the site's own iteration already leads to the step after the loop. As a limit, a return that only
// this walk reaches is visited, but its path does not go on after an enclosing closure.
func (w *successorWalk) nextIteration(loop Passage) {
	loop.Again = true
	const reached = true
	w.sequence(loop.Steps, reached, loop)
}

// branch walks each arm, and joins the continuations. An arm that no path enters may still contain the site.
func (w *successorWalk) branch(reached bool, at Passage) continuations {
	var after continuations
	for _, arm := range at.Arms {
		inside := at
		handlesFailureOfSite := slices.Contains(arm.Failed, w.start)
		inside.Handling = at.Handling || handlesFailureOfSite
		// The function skips knows only the site's own run, so it cannot rule out an arm of a later iteration.
		skipped := reached && !at.Again && w.skips(arm)
		after = after.union(w.sequence(arm.Steps, reached && !skipped, inside))
	}
	return after
}
