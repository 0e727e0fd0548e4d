package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file separates two kinds of publishes in a middleware. Only the first can report the handler's write:
//
//	next(w, r); publish(done)                  // accompanies the handler
//	if !authorized { publish(denied); return } // replaces the handler

// Announces returns the known and possible publishes of the function that could announce another function's
// write. It omits a publish that belongs to a consumer, that replaces the handler, or that a callee
// has already reported or explained.
func (f *Func) Announces() []*Effect {
	return slices.DeleteFunc(f.publishes(), func(e *Effect) bool {
		settledInCallee := !e.isSink() && e.Next.isSettled()
		return e.inStartedConsumer() || settledInCallee || e.Site.replacesHandler()
	})
}

// replacesHandler reports whether a site of a middleware runs only if the handler fails or does not run.
func (s *Site) replacesHandler() bool {
	f := s.In
	afterFailedHandler := slices.ContainsFunc(f.Sites, func(call *Site) bool { return call.callsHandler() && s.failed.Has(call.Index) })
	afterHandler := slices.ContainsFunc(f.Sites, func(call *Site) bool { return call.callsHandler() && s.mayFollow(call.Index) })
	takesRequest := f.Request.Takes
	switch {
	case !takesRequest: // the function has no HTTP request, so only its error branches tell
		return s.onlyHandlesFailure()
	case afterFailedHandler: // if err := next(c); err != nil { publish(failed) }
		return s.onlyHandlesFailure()
	case afterHandler: // the handler has run, even if the site handles the error of another call
		return false
	case slices.ContainsFunc(f.Params, continuesUnlessAborted): // a return alone does not keep the handler from running
		return s.isAbortedIn(f.Body)
	}
	return s.onlyHandlesFailure()
}

// onlyHandlesFailure reports whether no successful run of the function has the site.
func (s *Site) onlyHandlesFailure() bool { return s.path() == failurePath }

// callsHandler reports whether a site of a middleware may call the next handler.
func (s *Site) callsHandler() bool {
	resumesRouter := s.hasNote(note.Next)            // c.Next()
	callsHandlerMethod := s.Has(catalog.Handler)     // next.ServeHTTP(w, r)
	callsParameter := s.Called.Kind == effects.Param // next(w, r)
	return resumesRouter || callsHandlerMethod || callsParameter
}

// continuesUnlessAborted reports whether a parameter is the context of Gin or Hertz.
// These routers run the next handler after a middleware returns.
func continuesUnlessAborted(p effects.Parameter) bool {
	return strings.HasSuffix(p.Type, "/gin.Context") || strings.HasSuffix(p.Type, "/app.RequestContext")
}

// isAbortedIn reports whether the steps abort the request in the block of the site, or earlier in a block around it:
//
//	if !authorized { publish(denied); c.Abort(); return }
func (s *Site) isAbortedIn(steps []effects.Step) bool {
	const callsEntered = 0 // the steps are those of the site's own function
	for _, step := range steps {
		if s.isStep(step) { // this is the site's own block, so an abort after the site counts too
			return s.In.aborts(steps, callsEntered)
		}
		abortsEarlier := s.In.stepAborts(step, callsEntered) && s.mayFollow(step.Site) && s.isAmong(steps)
		if abortsEarlier || anyNestedBlock(step, s.isAbortedIn) {
			return true
		}
	}
	return false
}

// isAmong reports whether the site is one of the steps, at any depth.
func (s *Site) isAmong(steps []effects.Step) bool {
	return slices.ContainsFunc(steps, func(step effects.Step) bool {
		return s.isStep(step) || anyNestedBlock(step, s.isAmong)
	})
}

// anyNestedBlock reports whether the body or an arm of a step passes a test.
func anyNestedBlock(step effects.Step, test func([]effects.Step) bool) bool {
	return test(step.Steps) || slices.ContainsFunc(step.Arms, func(arm effects.Arm) bool { return test(arm.Steps) })
}

// aborts reports whether one of the function's steps aborts the request, outside of any branch.
func (f *Func) aborts(steps []effects.Step, depth int) bool {
	return slices.ContainsFunc(steps, func(step effects.Step) bool { return f.stepAborts(step, depth) })
}

// stepAborts reports whether a step is a call that aborts the request, itself or in all its targets.
// The depth is the number of calls that the search has entered.
func (f *Func) stepAborts(step effects.Step, depth int) bool {
	if step.Op != effects.Do || depth >= maxTraceDepth {
		return false
	}
	call := f.Sites[step.Site]
	targetAborts := func(t Target) bool { return t.Request.Takes && t.aborts(t.Body, depth+1) }
	return call.hasNote(note.Abort) || every(call.Targets, targetAborts)
}
