package cover

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the handlers behind each middleware that publishes. In the pairing mode, the interpreter does not
// run a handler to which a request is forwarded. It only lists that handler, and the search goes on from the list.

// A pairSearch follows requests through every middleware that a route may have. It pairs each
// publisher, which is a middleware that publishes an event, with each handler behind that publisher.
type pairSearch struct {
	*interpreter
	onPath     map[*value]bool      // the handlers that the current request has passed
	publishers map[any][]*link.Func // the results of publishersOf, by cacheKey
	pairs      []pair
}

// findPairs runs the program in pairing mode. The search is complete unless the run reaches a limit.
func findPairs(p *link.Program, funcs []*link.Func) (pairs []pair, complete bool) {
	never := func(*link.Site) bool { return false }
	in := newInterpreter(funcs, Facts{Changes: never, Safe: never})
	in.pairing = true
	in.setUp(p.Funcs)
	in.method = "any" // pairing folds no constants, so one request stands for all methods
	s := &pairSearch{interpreter: in, onPath: map[*value]bool{}, publishers: map[any][]*link.Func{}}
	for _, handler := range slices.Concat(in.routers, in.exposed) {
		noRoute := evctl.Position{}
		s.searchHandler(handler, nil, noRoute)
	}
	return s.pairs, !in.exhausted()
}

// A chainEnd is a handler that may answer the request instead of forwarding it:
// a router, a function, or an unknown handler.
type chainEnd struct {
	handler    *value
	fn         *link.Func   // nil unless the handler is a function
	publishers []*link.Func // the middleware before the handler that publishes
}

// searchHandler collects the pairs for a handler that runs behind some publishers.
// The route is the zero position for a handler that is served without a router.
func (s *pairSearch) searchHandler(handler *value, publishers []*link.Func, route evctl.Position) {
	s.walkChain(handler, publishers, func(end chainEnd) {
		if end.handler.hasRoutes() {
			s.searchRouter(end.handler.root(), end.publishers)
			return
		}
		hasRoute := route.File != ""
		if end.fn == nil && !hasRoute { // neither a function nor a route gives a position to report
			return
		}
		for _, publisher := range end.publishers {
			found := pair{middleware: publisher, handler: end.fn, route: route}
			if !slices.Contains(s.pairs, found) {
				s.pairs = append(s.pairs, found)
			}
		}
	})
}

// searchRouter collects the pairs for the routes of a router that runs behind some publishers.
func (s *pairSearch) searchRouter(root *value, outer []*link.Func) {
	for _, r := range root.routes {
		publishers := slices.Clone(outer)
		for _, m := range r.allMiddleware() {
			publishers = append(publishers, s.publishersOf(m)...)
		}
		s.searchHandler(r.handler, publishers, r.pos)
	}
}

// publishersOf returns the functions of a middleware that publish.
func (s *pairSearch) publishersOf(m middleware) []*link.Func {
	key := cacheKey(m.value)
	if found, cached := s.publishers[key]; cached {
		return found
	}
	handler := m.value
	if m.shape == wiring.Wrapper { // func(next http.Handler) http.Handler: a call with a placeholder gives its handler
		next := argument{&value{shape: wiring.Handler, text: "next"}, wiring.Handler} // a value with a text never escapes
		s.collectForwarded(func() { handler = s.apply(m.value, []argument{next}, wiring.Handler) })
	}
	var found []*link.Func
	s.walkChain(handler, nil, func(end chainEnd) {
		found = append(found, end.publishers...)
		if publishesForHandler(end.fn) {
			found = append(found, end.fn)
		}
	})
	s.publishers[key] = found
	return found
}

// cacheKey identifies a middleware. Each mention of a function is a new value,
// so a function without a receiver or captured variables is identified by its code.
func cacheKey(v *value) any {
	if v.isFunc() && len(v.receiver) == 0 && len(v.captured) == 0 {
		return v.code
	}
	return v
}

// walkChain follows a request from a handler through the handlers behind it, and yields each end of that chain.
func (s *pairSearch) walkChain(handler *value, publishers []*link.Func, yield func(chainEnd)) {
	s.steps++
	if s.onPath[handler] || s.exhausted() || len(s.onPath) > maxDepth {
		return
	}
	if handler == nil { // an unknown handler ends the chain
		yield(chainEnd{publishers: publishers})
		return
	}
	s.onPath[handler] = true
	defer delete(s.onPath, handler)

	var fn *link.Func
	if handler.isFunc() {
		fn = s.funcs[handler.code.Name]
	}
	successors := s.successorsOf(handler)
	answersItself := fn != nil && !callsNextHandler(fn)
	if answersItself || len(successors) == 0 {
		yield(chainEnd{handler: handler, fn: fn, publishers: publishers})
	}
	if publishesForHandler(fn) {
		publishers = append(slices.Clone(publishers), fn)
	}
	for _, next := range successors {
		s.walkChain(next, publishers, yield)
	}
}

// maxHoldingDepth bounds the values between a function and a handler that the function holds.
const maxHoldingDepth = 3

// successorsOf returns the handlers to which a handler forwards a request.
// A function is executed only if it holds a handler, which saves most steps.
func (s *pairSearch) successorsOf(handler *value) []*value {
	if handler.isFunc() && s.holdsHandler(handler, maxHoldingDepth) {
		return s.collectForwarded(func() { s.invoke(handler, nil) })
	}
	if !handler.isFunc() {
		if method := s.serveMethodOf(handler); method != nil {
			return []*value{method}
		}
	}
	return slices.Concat(handler.alternatives, handler.wrapped)
}

// holdsHandler reports whether a value captures or contains a handler, through at most depth other values.
func (s *pairSearch) holdsHandler(v *value, depth int) bool {
	held := slices.Concat(v.receiver, v.parts())
	for _, c := range v.captured {
		held = append(held, c.value)
	}
	for _, part := range held {
		if part == nil {
			continue
		}
		if s.isHandler(part) {
			return true
		}
		if depth > 0 && s.holdsHandler(part, depth-1) {
			return true
		}
	}
	return false
}

func (s *pairSearch) isHandler(v *value) bool {
	hasHandlerType := v.shape == wiring.Handler || v.shape == wiring.Reader
	return hasHandlerType || v.hasRoutes() || len(v.wrapped) > 0 || s.serveMethodOf(v) != nil
}

// collectForwarded executes some code and returns the handlers to which the code forwards the request.
func (s *pairSearch) collectForwarded(run func()) []*value {
	s.forwardedTo = nil
	s.maybe(func() {
		s.unreachable = false // the code runs for a new request, even if the path of the setup has ended
		run()
	})
	return s.forwardedTo
}
