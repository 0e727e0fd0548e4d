package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file decides on which paths of a function two of its effects both happen. It uses these relations:
//
//   - Together has no direction: both effects may happen in one successful run.
//   - precedes is Together with a direction, within one loop iteration.
//   - Site.mayFollow compares only the order of two sites, and ignores the error branches around them.
//   - Site.follows is mayFollow, but also accepts a call that had the effect and then failed.

// Together reports whether two effects of one function come from different calls, and may both
// happen in one successful run: neither stands in an error branch without the other.
func Together(a, b *Effect) bool {
	if a.Site == b.Site {
		inDifferentCallbacks := a.Arg != b.Arg || a.element != b.element
		return inDifferentCallbacks
	}
	ordered := a.Site.Before.Has(b.Site.Index) || b.Site.Before.Has(a.Site.Index)
	inSameErrorBranches := slices.Equal(a.Site.Arms, b.Site.Arms)
	return ordered && inSameErrorBranches
}

// precedes reports whether the effect a runs before b on a successful path, within one iteration.
func precedes(a, b *Effect) bool {
	comesFirst := a.Site == b.Site || b.Site.mayFollow(a.Site.Index)
	return comesFirst && Together(a, b)
}

// A pathKind says which runs of a function have both of two effects.
// The kinds are ordered, so that min picks the stricter of two results.
type pathKind int

const (
	noPath      pathKind = iota // no run has both
	failurePath                 // only a run in which some call fails has both
	successPath                 // a run without a failure may have both
)

// pathOf returns the kind of path that has both effects. An effect that a callee has only
// when it fails counts like an effect in an error branch of the caller.
func pathOf(a, b *Effect) pathKind {
	path := pathBySites(a, b)
	if path != successPath || a.Site == b.Site { // the outcome of a call tells nothing about two effects within that call
		return path
	}
	return min(a.pathByOutcome(b), b.pathByOutcome(a))
}

// pathByOutcome returns the kind of path that has both effects, judging by e.outcome: the result that
// e's callee returns whenever it has the effect. A callee that publishes only when it fails is an example.
func (e *Effect) pathByOutcome(other *Effect) pathKind {
	comesFirst := other.Site.mayFollow(e.Site.Index)
	comesLast := e.Site.mayFollow(other.Site.Index)
	calleeSurelyFails := e.outcome == errorResult
	calleeLikelyFails := e.outcome >= likelyError // this includes a sure failure
	calleeRefuses := e.outcome == refusal         // it returns false or nil after an error

	failureSkipsOther := e.excludes(other)
	mayGuardOther := e.outcome == negativeResult && !e.IsWrite() && comesFirst // if !check() { return }
	failsAfterOther := calleeLikelyFails && comesLast
	switch {
	case failureSkipsOther && calleeSurelyFails:
		return noPath
	case failureSkipsOther, mayGuardOther, failsAfterOther, calleeRefuses: // e comes with a failure, but both may still happen
		return failurePath
	}
	return successPath
}

// pathBySites returns the kind of path by the positions of the effects' sites. An error branch that goes
// on to the other effect is a success path, unless a write or a publish has failed:
//
//	if err := find(id); err != nil { create(id) }
//	publish(id)
func pathBySites(a, b *Effect) pathKind {
	if Together(a, b) {
		return successPath
	}
	if !b.Site.follows(a) { // make a the earlier effect
		a, b = b, a
	}
	first, second := a.Site, b.Site
	if !second.follows(a) { // neither effect follows the other, as in the two arms of an if
		return noPath
	}
	if second.followsRollbackOf(first) { // the earlier effect is undone
		return noPath
	}
	rejoins := second.mayFollow(first.Index) && first.isNestedInArmsOf(second)
	if rejoins && !first.followsFailedEffect() {
		return successPath
	}
	return failurePath
}

// isNestedInArmsOf reports whether the site stands in all error branches of another site, and in a further one.
func (s *Site) isNestedInArmsOf(other *Site) bool {
	depth := len(other.Arms)
	return len(s.Arms) > depth && slices.Equal(s.Arms[:depth], other.Arms)
}

// follows reports whether an effect may have succeeded before the site, within one iteration. Unlike mayFollow,
// it also accepts a site that handles the error of the effect's call, if the error may arise after the effect:
//
//	if err := saveAndNotify(); err != nil { publish(failed) } // follows the write, if notify has failed
func (s *Site) follows(e *Effect) bool {
	if s.mayFollow(e.Site.Index) {
		return true
	}
	handlesFailureOf := func(other *Site) bool { return s.failed.Has(other.Index) }
	if !handlesFailureOf(e.Site) {
		return false
	}
	// An error branch may serve several calls. If a later call leads into it, the effect's call may have succeeded.
	failsLater := func(other *Site) bool { return handlesFailureOf(other) && other.mayFollow(e.Site.Index) }
	// The same holds for an earlier call whose error is tested only after the effect's call, as in errors.Join(a, b).
	failsEarlier := func(other *Site) bool {
		isTestedLater := handlesFailureOf(other) && !e.Site.failed.Has(other.Index)
		return isTestedLater && other.failureReaches(e.Site)
	}
	return e.outlivesFailure() || slices.ContainsFunc(s.In.Sites, failsLater) || slices.ContainsFunc(s.In.Sites, failsEarlier)
}

// outlivesFailure reports whether a callee may return an error after the effect has become final.
//
//	func place() error { save(); return notify() } // the write stays if notify fails
func (e *Effect) outlivesFailure() bool {
	canRollBack := !e.isAnyPublish()
	for ; !e.isSink(); e = e.Next {
		inner := e.Next.Site
		callee := inner.In
		// If neither the caller nor the callee has the effect's transaction, the helper that runs the callee has it.
		isTxCallback := e.InTx && !e.Site.InTx && !e.Next.InTx
		switch {
		case canRollBack && isTxCallback: // the callback's error rolls its transaction back
			return false
		case canRollBack && inner.InTx: // the effect becomes final only with the callee's commit
			return callee.mayFailAfterCommit()
		case callee.beforeError.Has(inner.Index): // the callee may return an error after the call has succeeded
			return true
		case inner.InLoop: // a later iteration may fail
			return true
		}
	}
	return false
}

// mayFailAfterCommit reports whether the function may return an error after a successful commit.
func (f *Func) mayFailAfterCommit() bool {
	commits := f.siteEffects(catalog.Commit)
	return slices.ContainsFunc(commits, func(commit *Effect) bool { return f.beforeError.Has(commit.Site.Index) })
}

// followsFailedEffect reports whether the failure of a write or a publish leads to the site.
func (s *Site) followsFailedEffect() bool {
	writesOrPublishes := func(e *Effect) bool { return e.IsWrite() || e.isPublish() }
	return slices.ContainsFunc(s.In.Sites, func(other *Site) bool {
		return s.failed.Has(other.Index) && slices.ContainsFunc(other.Effects, writesOrPublishes)
	})
}

// followsRollbackOf reports whether the site runs after the transaction of an earlier site has ended
// without a commit. A rollback does not undo a publish.
func (s *Site) followsRollbackOf(earlier *Site) bool {
	txEnded := earlier.InTx && !s.InTx
	if !txEnded || slices.ContainsFunc(earlier.Effects, (*Effect).isPublish) {
		return false
	}
	return !slices.ContainsFunc(s.In.siteEffects(catalog.Commit), s.follows)
}

// path returns failurePath for a site that only handles a failure. A site in an error branch
// is on a success path if the function goes on from it, and no write or publish has failed.
func (s *Site) path() pathKind {
	if !s.inErrorBranch() {
		return successPath
	}
	goesOn := slices.ContainsFunc(s.In.Sites, func(next *Site) bool {
		return !next.inErrorBranch() && next.How != effects.Deferred && next.mayFollow(s.Index)
	})
	if goesOn && !s.followsFailedEffect() {
		return successPath
	}
	return failurePath
}

// inDifferentElements reports whether two effects come from different elements of a list that a loop calls:
//
//	for _, step := range []func(){save, publish} { step() }
func inDifferentElements(a, b *Effect) bool {
	s := a.Site
	if s != b.Site {
		return false
	}
	calleeLoopsOverList := a.element != nil && b.element != nil
	if calleeLoopsOverList { // an element that runs an endless loop is a worker, and no step
		return a.element != b.element && loopsBetween(a, b) != endless
	}
	// Otherwise the site's own loop must call the elements, and each element is a callee of the site.
	eitherInCallback := a.inCallback() || b.inCallback()
	if !s.InLoop || eitherInCallback || a.isSink() {
		return false
	}
	inSameCallee := !b.isSink() && a.callee() == b.callee()
	return !inSameCallee && s.callsElement()
}

// callsElement reports whether the site calls an element of a list, or a method or field of an element.
func (s *Site) callsElement() bool {
	v := s.Called // step()
	if s.Iface != nil {
		v = s.Recv // step.Run()
	}
	if v.Base != nil {
		v = *v.Base // step.run(), where run is a field
	}
	return isElement(v)
}
