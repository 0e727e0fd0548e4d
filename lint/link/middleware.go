package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file pairs the publishes of a middleware or a consumer framework with the writes of its handlers:
//
//	func audit(next Handler) Handler { return func(r Request) { next(r); publish(r) } }
//	audit(saveOrder) // the publish is paired with the write in saveOrder

// Wrap records that a middleware stands around the handler of a route. It pairs the middleware's publish with the
// handler's writes, and reports the pair in the handler, so that each handler has its own answer.
// The doubt is "", or a reason why the middleware may publish nothing here. A doubt turns an unsafe pair into an undecided one.
func (p *Program) Wrap(middleware, handler *Func, route evctl.Position, doubt string) {
	publishes := middleware.Announces()
	if len(publishes) == 0 || handler.Dependency || p.pairs.hasMeetOf(middleware, handler) {
		return
	}
	// Announces has kept a publish in an error branch only if the handler runs all the same.
	onSuccess := slices.DeleteFunc(slices.Clone(publishes), func(e *Effect) bool { return e.Site.onlyHandlesFailure() })
	if len(onSuccess) > 0 {
		publishes = onSuccess
	} else {
		doubt = "it publishes after a failure that does not stop the handler"
	}
	surest := slices.MaxFunc(publishes, func(a, b *Effect) int { return cmp.Compare(a.Confidence, b.Confidence) })
	v := judgeHandler(handler, surest, doubt)
	switch v.grade {
	case unrelated: // the handler has no write that matters
	case unsafe:
		m := Meet{Func: handler, Write: v.write, Publish: v.publish, middleware: middleware, route: route}
		p.pairs.meets = append(p.pairs.meets, m)
	default:
		p.Answers = append(p.Answers, v.answer(p.pairs.drained))
	}
}

// hasMeetOf reports whether an unsafe pair (a Meet) of a middleware and a handler is already recorded in either function.
func (pf *pairFinder) hasMeetOf(middleware, handler *Func) bool {
	return slices.ContainsFunc(pf.meets, func(m Meet) bool {
		recordedInHandler := m.Func == handler && m.middleware == middleware // by an earlier call of Wrap
		writesInHandler := m.Write != nil && !m.Write.isSink() && m.Write.callee() == handler
		recordedInMiddleware := m.Func == middleware && writesInHandler
		return recordedInHandler || recordedInMiddleware
	})
}

// judgeHandler judges the writes of a handler beside the publish of a middleware.
// The effect outer is that publish, and doubt is as for [Program.Wrap]. The result must point into the handler,
// so the verdict gets a copy of the publish, placed at the site of the worst write.
func judgeHandler(handler *Func, outer *Effect, doubt string) verdict {
	publish := new(*outer)
	publish.Next = outer
	publish.Confidence = min(outer.Confidence, Medium)
	p := pairing{in: handler, publish: publish}
	writes := slices.DeleteFunc(handler.writes(), func(e *Effect) bool { return e.inStartedConsumer() })
	if i := slices.IndexFunc(writes, (*Effect).commitsOutboxRow); i >= 0 {
		p.outboxRow = writes[i]
	}
	var worst verdict
	for _, write := range writes {
		publish.Site = write.Site // p shares the copy, and so judges the publish as if it stood at the write
		worst = worse(worst, p.judgeWriteOnPath(write, write.Site.path()))
	}
	if worst.write == nil {
		return verdict{grade: unrelated}
	}
	publish.Site = worst.write.Site
	if worst.grade == unsafe && doubt != "" {
		worst = verdictOn(worst.write, undecided, "the middleware may not announce %s: "+doubt)
	}
	return p.complete(worst)
}

// wrapHandlers pairs the middleware that the program applies by its own calls, and not through a router.
func (p *Program) wrapHandlers() {
	for _, middleware := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range middleware.Sites {
			for _, handler := range s.indirect.wrapped {
				isInnermost := handler != middleware && !handler.Wraps() // a further middleware is not the handler
				if isInnermost {
					noRoute, noDoubt := evctl.Position{}, ""
					p.Wrap(middleware, handler, noRoute, noDoubt)
				}
			}
		}
	}
}

// wrapConsumers pairs the writes of a handler with the publishes that a consumer framework makes after calling it.
func (p *Program) wrapConsumers() {
	for _, framework := range slices.Concat(p.Funcs, p.Dependencies) {
		publishes := slices.DeleteFunc(framework.Announces(), func(e *Effect) bool { return e.isSettled() || e.relayLike })
		for _, s := range framework.Sites {
			followsSite := func(publish *Effect) bool { return publish.Site.mayFollow(s.Index) }
			if !slices.ContainsFunc(publishes, followsSite) {
				continue
			}
			doubt := framework.Display() + " calls the handler and then publishes, perhaps its result"
			for _, handler := range handlersCalledAt(&p.graph, s) {
				if handler != framework {
					noRoute := evctl.Position{}
					p.Wrap(framework, handler, noRoute, doubt)
				}
			}
		}
	}
}

// handlersCalledAt returns the handlers that a framework calls at a site, unless the framework's
// callers already pair the handlers' writes with its publishes.
func handlersCalledAt(g *callGraph, s *Site) []*Func {
	framework, called := s.In, s.Called
	if len(s.indirect.wrapped) > 0 {
		return nil // see wrapHandlers
	}
	if called.Kind == effects.Param && s.runsOnItsOwn() { // func consume(handle Handler) { for { handle(fetch()) } }
		owner := cmp.Or(called.Of, framework.Key)
		return g.funcsStoredIn(valueflow.Param(owner, called.Index), framework)
	}
	if !framework.Dependency {
		return nil // a framework in the repository has the writes of its targets, and is judged like any function
	}
	// In a dependency, a handler is a function value, or an interface method that is named like one.
	callsFuncValue := called.Kind != effects.Unknown
	callsHandler := callsFuncValue || mentions(methodName(s.Method), "handle", "process", "consume")
	if !callsHandler {
		return nil
	}
	var handlers []*Func
	for _, t := range s.Targets {
		handlers = append(handlers, t.Func)
	}
	return handlers
}

// runsOnItsOwn reports whether the site runs independently of the callers of its function:
// in a closure without a known caller, in a consumer, or in a long-running loop.
func (s *Site) runsOnItsOwn() bool {
	f := s.In
	isUncalledClosure := f.isClosure() && len(f.Callers) == 0
	return isUncalledClosure || f.does(catalog.Fetch) || s.lifetime() > finite
}
