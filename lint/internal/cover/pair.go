package cover

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// A pair is a middleware that publishes, with a handler that runs behind the middleware on a route.
type pair struct {
	middleware *link.Func
	handler    *link.Func // nil if the handler is unknown
	route      evctl.Position
}

// Pair tells the program which handlers run behind each middleware that publishes.
// A middleware without a known route, or before an unknown handler, gets an undecided answer.
func Pair(p *link.Program) {
	funcs := slices.Concat(p.Funcs, p.Dependencies)
	if !slices.ContainsFunc(funcs, publishesForHandler) {
		return
	}
	pairs, complete := findPairs(p, funcs)
	reportPairs(p, pairs)
	reportUnrouted(p, pairs, complete)
}

// publishesForHandler reports whether a function takes a request and may publish on behalf of a handler:
//
//	func(c *gin.Context) { c.Next(); producer.Publish(event) }
//
// A function that passes the request to no handler counts only if one of its publishes is not yet judged.
func publishesForHandler(f *link.Func) bool {
	if f == nil || !takesRequest(f) {
		return false
	}
	publishes := f.Announces() // the publishes that may tell of a write
	if callsNextHandler(f) {
		return len(publishes) > 0
	}
	return slices.ContainsFunc(publishes, func(e *link.Effect) bool { return !isJudged(e) })
}

// takesRequest reports whether a function has an HTTP request among its parameters.
func takesRequest(f *link.Func) bool { return f.Request.Takes }

// callsNextHandler reports whether a function passes its request on, as in next.ServeHTTP(w, r) or c.Next().
func callsNextHandler(f *link.Func) bool { return f.Request.Delegates }

// isJudged reports whether linking has already judged a publish, in its function or in a callee.
func isJudged(publish *link.Effect) bool { return publish.Told }

// reportPairs records each pair in the program. A middleware may publish only the data that a handler has stored in
// the router's context, as in c.Set("event", e). So if some of its handlers store such data, the pairs of the other
// handlers are recorded with a doubt.
func reportPairs(p *link.Program, pairs []pair) {
	setsValues := map[pair]bool{}
	needsValues := map[*link.Func]bool{} // by middleware
	for _, x := range pairs {
		namesRead := x.middleware.Request.Gets // as in c.Get("event")
		if x.handler != nil && setsAny(x.handler, namesRead, map[*link.Func]bool{}) {
			setsValues[x] = true
			needsValues[x.middleware] = true
		}
	}
	for _, x := range pairs {
		switch {
		case x.handler == nil:
			reportUndecided(p, x.route, x.middleware, "the handler of this route is not known")
		case needsValues[x.middleware] && !setsValues[x]:
			p.Wrap(x.middleware, x.handler, x.route, "the handler sets none of the values that the middleware reads")
		default:
			const noDoubt = ""
			p.Wrap(x.middleware, x.handler, x.route, noDoubt)
		}
	}
}

// reportUnrouted answers undecided for each middleware that publishes and whose routes are not all known.
func reportUnrouted(p *link.Program, pairs []pair, complete bool) {
	routesKnown := map[*link.Func]bool{}
	for _, x := range pairs {
		routesKnown[x.middleware] = complete // an incomplete search may have missed further routes
	}
	for _, f := range p.Funcs {
		isMiddleware := publishesForHandler(f) && callsNextHandler(f)
		// If the program itself passes handlers to the middleware (f.Wraps), linking knows these handlers.
		if isMiddleware && !routesKnown[f] && !f.Wraps() {
			firstPublish := f.Announces()[0] // publishesForHandler has found one
			reportUndecided(p, firstPublish.Site.Pos, f, "its routes are not known")
		}
	}
}

func reportUndecided(p *link.Program, at evctl.Position, middleware *link.Func, reason string) {
	p.Answers = append(p.Answers, link.Answer{
		Question: link.PublishQuestion,
		Position: at,
		Subject:  middleware.Subject(),
		Reason:   fmt.Sprintf("the middleware %s may publish, and %s", middleware.Display(), reason),
		Remedy:   "insert the event into an outbox in the handler's transaction, or register the middleware only where it publishes",
	})
}

// setsAny reports whether a function sets one of the named values in the router's context,
// as in c.Set("event", e). The callees that take the request count too.
func setsAny(f *link.Func, names []string, seen map[*link.Func]bool) bool {
	if seen[f] || !takesRequest(f) {
		return false
	}
	seen[f] = true
	for _, name := range f.Request.Sets {
		if slices.Contains(names, name) {
			return true
		}
	}
	for _, site := range f.Sites {
		for _, target := range site.Targets {
			if setsAny(target.Func, names, seen) {
				return true
			}
		}
	}
	return false
}
