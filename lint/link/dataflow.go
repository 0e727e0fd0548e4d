package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// This file orders the sites of a function by a forward data-flow analysis of its body.

// orderSites finds the predecessors of each site, the error branches around it,
// and whether a transaction is open there.
func (f *Func) orderSites() {
	if f.Blocks != nil {
		f.orderSitesOfBlocks()
		return
	}
	analysis := dataflow{f: f}
	analysis.scope(f.Body, flowState{tx: txState{shared: f.givenTx}})
	f.separateByGuards()
}

// A flowState holds the facts that may be true at a point of the function.
type flowState struct {
	unreachable bool
	before      Set // the sites that ran and did not fail; becomes Site.Before
	turn        Set // of these, the sites that ran in the current iteration of each enclosing loop; becomes Site.Turn
	tx          txState
}

// clone returns an independent copy. A plain copy shares its sets with the original.
func (s flowState) clone() flowState {
	s.before, s.turn, s.tx.pending = s.before.clone(), s.turn.clone(), s.tx.pending.clone()
	return s
}

// join merges the state of another path into s.
func (s *flowState) join(other flowState) {
	switch {
	case other.unreachable: // no run takes the other path, so it adds nothing
	case s.unreachable:
		*s = other.clone()
	default:
		s.before.union(other.before)
		s.turn.union(other.turn)
		s.tx.join(other.tx)
	}
}

// A dataflow is the analysis of one function. Each of its methods for steps takes
// the state before the steps, and returns the state after them. A method may change
// the sets of the state that it takes, so a caller that still needs that state passes a clone.
type dataflow struct {
	f        *Func
	path     errorPath
	armCount int // the error branches seen so far
	jumps    jumps
}

// An errorPath holds the conditions on errors under which the current step runs.
type errorPath struct {
	arms     []int // the numbers of the enclosing error branches
	failed   []int // the sites whose failure leads here
	unproved []int // the sites that may have failed: an unknown test such as isGone(err) leads here
}

// truncate removes the conditions that were added since the path was outer.
func (p *errorPath) truncate(outer errorPath) {
	p.arms = p.arms[:len(outer.arms)]
	p.failed = p.failed[:len(outer.failed)]
	p.unproved = p.unproved[:len(outer.unproved)]
}

// jumps collects the control flow that leaves the normal sequence of steps.
type jumps struct {
	exits    flowState        // the join of the returns from the current scope
	leaves   flowState        // the join of the break and continue statements of the current loop
	deferred [][]effects.Step // of the current scope
}

// scope analyses the body of a function or of a closure that is called in place, then its deferred calls.
func (d *dataflow) scope(steps []effects.Step, state flowState) flowState {
	outer := d.jumps
	d.jumps = jumps{exits: flowState{unreachable: true}, leaves: flowState{unreachable: true}}
	state = d.sequence(steps, state)
	state.join(d.jumps.exits)
	deferred := d.jumps.deferred
	d.jumps = outer
	for _, deferredSteps := range slices.Backward(deferred) {
		state = d.scope(deferredSteps, state)
	}
	return state
}

func (d *dataflow) sequence(steps []effects.Step, state flowState) flowState {
	for _, step := range steps {
		if state.unreachable {
			return state
		}
		switch step.Op {
		case effects.Do:
			state = d.call(d.f.Sites[step.Site], state)
		case effects.Branch:
			state = d.branch(step.Arms, state)
		case effects.Loop:
			state = d.loop(step.Steps, state)
		case effects.Scope:
			state = d.scope(step.Steps, state)
		case effects.Defer:
			d.jumps.deferred = append(d.jumps.deferred, step.Steps)
		case effects.Exit:
			if mayReturnError := step.Error; mayReturnError {
				errorSources := step.Failed
				d.recordErrorReturn(errorSources, state)
			}
			d.jumps.exits.join(state)
			return flowState{unreachable: true}
		case effects.Leave:
			d.jumps.leaves.join(state)
			return flowState{unreachable: true}
		}
	}
	return state
}

// call records the state at a site, and adds the site to the state.
func (d *dataflow) call(s *Site, state flowState) flowState {
	s.Before.union(state.before)
	s.Turn.union(state.turn)
	if s.Arms == nil { // a site in a loop is visited again, and keeps the branches of its first visit
		s.Arms = slices.Clone(d.path.arms)
	}
	for _, site := range d.path.failed {
		s.failed.add(site)
	}
	for _, site := range d.path.unproved {
		s.unproved.add(site)
	}
	state.tx.apply(s)
	state.before.add(s.Index)
	state.turn.add(s.Index)
	return state
}

// recordErrorReturn records the sites that may have succeeded when the function returns an error.
// The sources are the sites from which the error may come. A source counts as failed, unless another follows it:
//
//	err := save() // may have succeeded
//	if err == nil { err = publish() }
//	return err
func (d *dataflow) recordErrorReturn(sources []int, state flowState) {
	succeeded := state.before.clone()
	for _, source := range sources {
		runsLater := func(other int) bool { return d.f.Sites[other].mayFollow(source) }
		if !slices.ContainsFunc(sources, runsLater) {
			succeeded.remove(source)
		}
	}
	d.f.beforeError.union(succeeded)
}

func (d *dataflow) branch(arms []effects.Arm, state flowState) flowState {
	after := flowState{unreachable: true}
	for _, arm := range arms {
		after.join(d.arm(arm, state.clone()))
	}
	return after
}

// arm analyses one way through a branch. A site that has failed there is no predecessor.
func (d *dataflow) arm(arm effects.Arm, state flowState) flowState {
	outer := d.path
	for _, site := range arm.Failed {
		if !slices.Contains(arm.Unproved, site) { // an unproved failure is a guess, so the site stays a predecessor
			state.before.remove(site)
			state.turn.remove(site)
			d.path.failed = append(d.path.failed, site)
		}
	}
	d.path.unproved = append(d.path.unproved, arm.Unproved...)
	if arm.Error {
		d.armCount++
		d.path.arms = append(d.path.arms, d.armCount)
	}
	state = d.sequence(arm.Steps, state)
	d.path.truncate(outer)
	return state
}

// loop analyses a body twice, because the sites of one iteration may precede the sites of the next.
func (d *dataflow) loop(body []effects.Step, entry flowState) flowState {
	outerLeaves := d.jumps.leaves
	armCount := d.armCount
	after := entry.clone() // the body may not run at all
	for range 2 {
		d.armCount = armCount // both passes give the branches the same numbers
		d.jumps.leaves = flowState{unreachable: true}
		start := after.clone()
		// Each iteration starts without the sites of the previous one, and with the transactions that were open
		// before the loop. Otherwise the second pass would count a begin in the body twice.
		start.turn = entry.turn.clone()
		start.tx.open, start.tx.shared = entry.tx.open, entry.tx.shared
		end := d.sequence(body, start)
		end.join(d.jumps.leaves) // a break counts as a continue, so a site may get a predecessor that no run gives it
		after.join(end)
	}
	d.jumps.leaves = outerLeaves
	return after
}
