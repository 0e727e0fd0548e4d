package relay

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// This file follows the failure of a publish forward through the steps of its function.
// Here the failure reaches markSent, because the error branch neither returns nor continues:
//
//	if err := publish(row); err != nil { log.Print(err) }
//	markSent(row)

// reachedAfterFailure reports whether a site runs in an iteration in which the publish failed.
func reachedAfterFailure(publish, target *link.Site) bool {
	t := failureFlow{publish: publish.Index, target: target.Index}
	const failed = false // the body starts before the publish
	t.run(publish.In.Body, failed)
	return t.reached
}

// A failureFlow is a forward analysis whose state is one flag: the publish may have failed.
type failureFlow struct {
	publish, target int  // indexes of sites
	reached         bool // the target runs where the publish may have failed
}

// run follows steps. It returns whether the publish may have failed after them,
// and whether control ends there.
func (t *failureFlow) run(steps []effects.Step, failed bool) (after, ended bool) {
	for _, step := range steps {
		switch step.Op {
		case effects.Do:
			if failed && step.Site == t.target {
				t.reached = true
			}
			failed = failed || step.Site == t.publish
		case effects.Branch:
			failed, ended = t.branch(step.Arms, failed)
			if ended {
				return failed, true
			}
		case effects.Scope:
			failed, _ = t.run(step.Steps, failed)
		case effects.Loop:
			// A loop can clear the flag, because it may check each result. A failure within the loop does not
			// outlast it, because a mark after the loop may get a list of the sent rows only.
			afterBody, _ := t.run(step.Steps, failed)
			failed = failed && afterBody
		case effects.Exit, effects.Leave:
			return failed, true
		}
	}
	return failed, false
}

// branch follows the arms of a branch. It returns whether the publish may have failed after them, and whether
// control ends in all of them. If the branch tests the error of the publish, only the error's arm gets the failure.
func (t *failureFlow) branch(arms []effects.Arm, failed bool) (after, ended bool) {
	handlesPublishError := func(a effects.Arm) bool { return a.Error && slices.Contains(a.Failed, t.publish) }
	testsPublish := slices.ContainsFunc(arms, handlesPublishError)
	if !testsPublish && t.mayGuard(arms) {
		failed = false // the branch may keep the failure from the target, so nothing is proved beyond it
	}
	ended = true
	for _, arm := range arms {
		succeeded := testsPublish && !arm.Error
		afterArm, armEnded := t.run(arm.Steps, failed && !succeeded)
		if !armEnded {
			after = after || afterArm
			ended = false
		}
	}
	return after, ended
}

// mayGuard reports whether a branch decides if the target runs, on a condition
// that is not the error of another known call. The condition may then be the
// outcome of the publish: FirstErr(), a flag, or the error from a callback.
func (t *failureFlow) mayGuard(arms []effects.Arm) bool {
	handlesKnownError := func(a effects.Arm) bool { return len(a.Failed) > 0 }
	if slices.ContainsFunc(arms, handlesKnownError) {
		return false
	}
	runsOrSkipsTarget := func(a effects.Arm) bool { return contains(a.Steps, t.target) || endsWithJump(a.Steps) }
	return slices.ContainsFunc(arms, runsOrSkipsTarget)
}
