package rules

// This file recognises the functions that handle messages or requests.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// consumes reports whether a function handles messages that a broker may deliver again:
// it fetches or acknowledges them, or a library calls it with each.
func consumes(f *link.Func) bool {
	return f.Consumer || anySiteLeadsTo(f.Sites, catalog.Fetch) || anySiteLeadsTo(f.Sites, catalog.Ack)
}

// loopHandlers returns the functions that are passed to a library's consumer, or to
// a team's own consumer loop, which calls them with each message.
func loopHandlers(p *link.Program) map[*link.Func]bool {
	handlers := map[*link.Func]bool{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			for _, handler := range handlersPassedAt(p, s) {
				handlers[handler] = true
			}
		}
	}
	return handlers
}

// handlersPassedAt returns the arguments of a call that the callee runs for each message.
func handlersPassedAt(p *link.Program, s *link.Site) (handlers []*link.Func) {
	isPavedRoad := s.Notes[note.Role] != "" // the rules find the handlers of pavedroad through package paved
	if isCataloguedAs(s, catalog.Consume) && !isPavedRoad && mayRedeliver(s) {
		handlers = append(handlers, p.Registered(s)...)
	}
	// The targets of a site are its callees, and the callbacks among its arguments.
	for _, target := range s.Targets {
		runsTarget := func(callee link.Target) bool { return !isCallback(callee) && callsPerMessage(callee.Func, target.Arg) }
		if isCallback(target) && slices.ContainsFunc(s.Targets, runsTarget) {
			handlers = append(handlers, target.Func)
		}
	}
	return handlers
}

// callsPerMessage reports whether a function or its callees call a parameter for each message:
//
//	for { m, err := reader.Fetch(ctx); …; handle(m) }
func callsPerMessage(f *link.Func, param int) bool {
	return slices.ContainsFunc(f.Effects, func(call *link.Effect) bool {
		calledParam := call.Callee // set only for the kind link.Call
		callsOwnParam := call.Kind == link.Call && !isCaptured(calledParam)
		return callsOwnParam && calledParam.Index == param && followsFetch(call)
	})
}

// followsFetch reports whether some call in an effect's call chain follows a fetch in the same
// loop iteration, and no call of the chain is on an error path. A callback on an error path
// handles a failure, and not each message.
func followsFetch(effect *link.Effect) bool {
	fetched := false
	for e := effect; e != nil; e = e.Next {
		if onErrorPath(e.Site) {
			return false
		}
		isEarlierFetch := func(s *link.Site) bool { return receives(s) && followsInIteration(e.Site, s) }
		fetched = fetched || slices.ContainsFunc(e.Site.In.Sites, isEarlierFetch)
	}
	return fetched
}

// receives reports whether a call site returns a fetched message that the broker may deliver again.
// A call that runs a whole consumer loop returns no message.
func receives(s *link.Site) bool {
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
		if e.Kind != catalog.Fetch || !mayRedeliver(e.At()) {
			return false
		}
		fetchesItself := isDirectCall(e)
		calleeReturnsMessage := !fetchesItself && isSynchronous(e.How) && !e.Next.InLoop
		return fetchesItself || calleeReturnsMessage
	})
}

// mayRedeliver reports whether the broker of a subscription may deliver a message again:
// the subscription is durable, and does not acknowledge automatically.
func mayRedeliver(s *link.Site) bool {
	return s.Notes[note.Durable] != "no" && s.Notes["auto-ack"] == ""
}

// handlesRequests reports whether a function has the request parameter of an HTTP handler.
// The import paths of echo and fiber may end in a version: v4.Context is echo's, and v2.Ctx and v3.Ctx are fiber's.
func handlesRequests(f *link.Func) bool {
	return slices.ContainsFunc(f.Params, func(p effects.Parameter) bool {
		return isOneOf(lastSegment(p.Type), "http.Request", "gin.Context", "v4.Context", "echo.Context", "v2.Ctx", "v3.Ctx", "fiber.Ctx")
	})
}

// hasParam reports whether a function has a parameter of a type.
func hasParam(f *link.Func, typ string) bool {
	return slices.ContainsFunc(f.Params, func(p effects.Parameter) bool { return p.Type == typ })
}

// isChangingRoute reports whether a route's first method is the given one, and its path does not suggest a read or a sign-in.
func isChangingRoute(r facts.Route, method string) bool {
	return len(r.Methods) > 0 && strings.EqualFold(r.Methods[0], method) && !isReadingPath(r.Path)
}
