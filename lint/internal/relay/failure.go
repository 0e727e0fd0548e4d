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
//
// A failure that reaches a mark becomes a finding. When in doubt, the analysis drops the failure,
// and so prefers a missed finding to a false one. It does not follow deferred calls.

// reachedAfterFailure reports whether a site runs in an iteration in which the publish failed.
func reachedAfterFailure(publish, target *link.Site) bool {
	t := failureFlow{publish: publish.Index, target: target.Index}
	const failed = false // the body starts before the publish
	t.run(publish.In.Body, failed)
	return t.reached
}

// A failureFlow is a forward analysis that passes one flag along each path: the publish may have failed.
type failureFlow struct {
	publish, target int  // indexes of sites
	reached         bool // the target runs where the publish may have failed
	swallowed       bool // a return has hidden a failure from the caller of the innermost literal
}

// run follows steps, given whether the publish may have failed before them. The result after is that flag
// at their end. The result ended is true if every path leaves the steps by a jump, such as return or continue.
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
			failed = t.scope(step.Steps, failed)
		case effects.Loop:
			failed = t.loop(step.Steps, failed)
		case effects.Exit:
			if failed && isSilent(step) {
				t.swallowed = true
			}
			return failed, true
		case effects.Leave:
			return failed, true
		}
	}
	return failed, false
}

// isSilent reports whether an Exit returns, and reports no failure by an error, false or nil.
func isSilent(exit effects.Step) bool { return !exit.Error && !exit.Fails && !exit.Stops }

// scope follows the body of a literal that is called in place, as in func() { … }().
// It returns whether the publish may have failed after the call. A failure outlasts a silent return:
//
//	func() { if err := publish(row); err != nil { return } }()
//	markSent(row)
//
// If an error branch returns the failure, the caller is assumed to check the result.
func (t *failureFlow) scope(body []effects.Step, failed bool) bool {
	outer := t.swallowed
	t.swallowed = false
	atEnd, _ := t.run(body, failed) // a return ends only the literal, so control goes on
	after := atEnd || t.swallowed
	t.swallowed = outer
	return after
}

// loop follows the body of a loop, and returns whether the publish may have failed after the loop.
// A failure from before the loop ends if the body checks it. A failure within the loop does not outlast
// the loop, because a later mark may get a list of the sent rows only.
func (t *failureFlow) loop(body []effects.Step, failedBefore bool) bool {
	swallowedBefore := t.swallowed
	afterBody, _ := t.run(body, failedBefore) // the body may not run at all, so control goes on
	t.swallowed = swallowedBefore             // a return from the loop carries no failure out either
	return failedBefore && afterBody
}

// branch follows the arms of a branch, and has the results of run.
// If the branch tests the error of the publish, only the error's arm gets the failure.
func (t *failureFlow) branch(arms []effects.Arm, failed bool) (after, ended bool) {
	handlesPublishError := func(a effects.Arm) bool { return a.Error && slices.Contains(a.Failed, t.publish) }
	testsPublish := slices.ContainsFunc(arms, handlesPublishError)
	if !testsPublish && t.mayGuard(arms) {
		failed = false // the branch may keep the failure from the target, so the failure is dropped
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

// mayGuard reports whether a branch may test the outcome of the publish indirectly, and run or skip the target by it:
//
//	if results.FirstErr() != nil { return }
//	if sent { markSent(row) }
//
// A branch on the error of another known call is no such test.
func (t *failureFlow) mayGuard(arms []effects.Arm) bool {
	handlesKnownError := func(a effects.Arm) bool { return len(a.Failed) > 0 }
	if slices.ContainsFunc(arms, handlesKnownError) {
		return false
	}
	runsOrSkipsTarget := func(a effects.Arm) bool { return contains(a.Steps, t.target) || endsWithJump(a.Steps) }
	return slices.ContainsFunc(arms, runsOrSkipsTarget)
}
