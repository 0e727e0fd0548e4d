package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// An outcome says how a function ends whenever it has a certain effect. A higher outcome is a surer failure.
// In this function, the outcome of the publish is errorResult:
//
//	if err != nil {
//		publish(rejected)
//		return err
//	}
type outcome int8

const (
	anyOutcome     outcome = iota // it may succeed
	negativeResult                // it returns false or nil, which may or may not mean a failure
	refusal                       // it returns false or nil, after an error
	likelyError                   // it returns the result of a call that is passed an error, which may be nil
	errorResult                   // it returns an error
)

// impliesError reports whether the function surely or probably returns an error.
func (o outcome) impliesError() bool { return o >= likelyError }

// siteOutcomes holds the outcomes of a function after one of its sites.
type siteOutcomes struct {
	always       outcome // on all paths from the site
	afterFailure outcome // on all paths from the site's failure
}

// outcomeOfFunc returns how the function of a write or a publish ends whenever it has that effect.
func (e *Effect) outcomeOfFunc() outcome {
	writesOrPublishes := e.IsWrite() || e.isAnyPublish()
	if !writesOrPublishes || e.How != effects.Now || e.inStartedConsumer() {
		return anyOutcome
	}
	s := e.Site
	if s.outcomes == nil {
		const allPaths, failurePathsOnly = false, true
		s.outcomes = &siteOutcomes{always: s.outcomeAfter(allPaths), afterFailure: s.outcomeAfter(failurePathsOnly)}
	}
	ofCallee := e.outcome // how the site's callee ends whenever it has the effect
	if !ofCallee.impliesError() {
		return s.outcomes.always
	}
	// The effect implies that the site's callee fails, so only the paths from that failure count.
	// Their outcome is no surer than the callee's failure itself.
	afterFailure := min(ofCallee, s.outcomes.afterFailure)
	return max(s.outcomes.always, afterFailure)
}

// outcomeAfter returns the lowest outcome among the paths from the site, or among the paths from its failure.
func (s *Site) outcomeAfter(failed bool) outcome {
	lowest := errorResult // the highest outcome, which each return may lower
	returns := false
	skips := func(arm effects.Arm) bool { return failed && s.succeededIn(arm) }
	reachesEnd := s.Follow(skips, func(at Passage) bool {
		leavesFunction := at.Op == effects.Exit && !at.Inner
		if !leavesFunction {
			return lowest != anyOutcome // go on only while the result can still fall
		}
		returns = true
		lowest = min(lowest, s.outcomeOfReturn(at, failed))
		return false
	})
	if reachesEnd || !returns { // a path ends without a return statement, or no path returns: nothing shows a failure
		return anyOutcome
	}
	return lowest
}

// outcomeOfReturn classifies a return statement that follows the site. Failed means that the site has failed.
func (s *Site) outcomeOfReturn(at Passage, failed bool) outcome {
	// The step's flag Error means that it may return an error, and Fails that it surely returns an error, false or nil.
	errorSources := at.Failed
	returnsErrorOfSite := failed && !at.Again && slices.Contains(errorSources, s.Index)
	returnsNonNilError := at.Error && (at.Fails || returnsErrorOfSite)
	passesErrorToCall := at.Error && at.Passes // return wrap(err)
	returnsFalseOrNil := at.Fails && !at.Error
	switch {
	case returnsNonNilError:
		return errorResult
	case passesErrorToCall:
		return likelyError
	case returnsFalseOrNil && s.inErrorBranch():
		return refusal
	case returnsFalseOrNil && !endsNegatively(s.In.Body): // false or nil is not the function's usual result
		return negativeResult
	}
	return anyOutcome
}

// endsNegatively reports whether the last step of a body returns false, nil or an error.
func endsNegatively(body []effects.Step) bool { return body[len(body)-1].Fails }

// succeededIn reports whether an arm runs only after a success of the site.
func (s *Site) succeededIn(arm effects.Arm) bool { return slices.Contains(arm.Succeeded, s.Index) }

// excludes reports whether the effect happens only if its call fails, and the function does
// not reach a later effect after that failure, within the same iteration.
//
//	if err := check(); err != nil { return err } // check publishes only when it fails
//	save()                                       // so that publish excludes this write
func (e *Effect) excludes(later *Effect) bool {
	onlyIfCallFails := e.outcome.impliesError()
	if !onlyIfCallFails || !later.Site.mayFollow(e.Site.Index) {
		return false
	}
	return !e.Site.failureReaches(later.Site)
}

// failureReaches reports whether a later site may run after the site has failed, within the same iteration.
func (s *Site) failureReaches(later *Site) bool {
	reached := false
	needsSuccess := s.succeededIn // the call has failed, so the walk skips such arms
	// The result of Follow is dropped: only the later site matters, and not the end of the function.
	s.Follow(needsSuccess, func(at Passage) bool {
		if at.Again { // the path has entered the next iteration
			return false
		}
		if later.isStep(at.Step) {
			reached = true
		}
		return true
	})
	return reached
}

// isStep reports whether a step of the site's function is the site's call.
func (s *Site) isStep(step effects.Step) bool { return step.Op == effects.Do && step.Site == s.Index }
