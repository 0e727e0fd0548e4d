package keys

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/cover"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file decides whether one route reads the key.

// maxDepth bounds the calls that a handler or a router is followed through.
const maxDepth = 6

// Route returns the handler of the site that registers a route, and whether requests with the methods
// have their key read. A middleware gives ReadsKey only if package cover proves that it runs before the
// handler. A middleware that merely may run gives MayReadKey.
func (x *Index) Route(s *link.Site, methods []string) (r codefacts.Route) {
	c := x.chainOf(s)
	// The route gets the name of its last handler that changes state or, if none does, of its last handler.
	for _, h := range c.handlers {
		if changes := changesState(h); changes || !r.Changes {
			r.Handler, r.HandlerAt = h.Subject(), h.Pos
			r.Changes = changes
		}
	}
	x.judgeKey(&r, s, c, methods)
	return r
}

// Covers reports whether a key middleware probably stands before a route. The answer MayReadKey is too weak for that:
// any header with an unknown name gives it. The proof is costly, and runs only if there is a key middleware.
func (x *Index) Covers(s *link.Site, methods []string) bool {
	needsProof := x.hasUnattachedMiddleware || slices.ContainsFunc(x.chainOf(s).funcs, x.namesKey)
	for _, m := range x.middleware {
		if (m.trusted || m.namesKey && x.proofs() == nil) && x.standsBefore(m, s) {
			return true
		}
		needsProof = needsProof || m.namesKey
	}
	return needsProof && x.Route(s, methods).Guarded
}

// Wrapped returns a route's handlers inside the repository's wrappers, unless a wrapper may deal with keys.
func (x *Index) Wrapped(s *link.Site) []*link.Func {
	if c := x.chainOf(s); x.wrappers.hasAny(c.funcs) && !x.mayUse(c.funcs) && !s.In.Request.KeyLibrary {
		return c.handlers
	}
	return nil
}

// judgeKey sets the fields Key, Guarded and TooLarge of the route that a site registers.
// A route that is in doubt gets MayReadKey, and not IgnoresKey.
func (x *Index) judgeKey(r *codefacts.Route, s *link.Site, c chain, methods []string) {
	proof := x.proofs().Of(s, methods)
	wrapped := x.library.Wraps(s) // pavedroad's middleware may stand before the route
	// Wrap is the method that installs pavedroad's middleware. A handler that uses the middleware's transaction
	// needs Wrap, even if the handler reads the key itself.
	lacksWrap := !wrapped && x.library.Used(s) && slices.ContainsFunc(c.handlers, x.needsWrap)
	handlerReads := proof == cover.ByHandler || x.handlersRead(c)
	// The first case that applies decides: a sure lack of Wrap, then a sure read, then a possible read.
	switch {
	case lacksWrap && !x.library.PassesWrap(s): // a Wrap that is passed around as a value may reach any route
		r.Key = codefacts.IgnoresKey
	case proof == cover.ByMiddleware:
		r.Key, r.Guarded = codefacts.ReadsKey, true
	case handlerReads && !lacksWrap:
		r.Key = codefacts.ReadsKey
	case proof == cover.Doubtful:
		r.Key, r.Guarded = codefacts.MayReadKey, true
	case wrapped || lacksWrap || x.mayCover(s) || x.chainMayRead(c):
		r.Key = codefacts.MayReadKey
		r.TooLarge = x.proofs() == nil
	default:
		r.Key = codefacts.IgnoresKey
	}
}

// A chain holds the functions in the arguments of a route's registration:
//
//	router.POST("/orders", auth, logged(createOrder))
type chain struct {
	funcs    []*link.Func // all of the functions: auth, logged and createOrder
	handlers []*link.Func // the functions of the last argument that holds more than wrappers: createOrder
	final    bool         // the handlers alone do the route's work, so it is enough that they read the key
}

func (x *Index) chainOf(route *link.Site) (c chain) {
	for i, arg := range route.Args {
		funcs := x.functions(trace.Operand{Value: arg, In: route.In})
		c.funcs = append(c.funcs, funcs...)
		handlers := slices.DeleteFunc(funcs, x.wrappers.has)
		if len(handlers) > 0 {
			isLastArgument := i == len(route.Args)-1
			previousHandlers := c.handlers
			c.final = isLastArgument && !slices.ContainsFunc(previousHandlers, changesState)
			c.handlers = handlers
		}
	}
	return c
}

// handlersRead reports whether a request ends in the handlers of a chain, and all of them read the key.
func (x *Index) handlersRead(c chain) bool {
	return c.final && !x.forwards.hasAny(c.handlers) && all(c.handlers, x.readsItself)
}

// chainMayRead reports whether a chain may use the key, or is not known well enough to tell.
func (x *Index) chainMayRead(c chain) bool {
	return len(c.handlers) == 0 || x.escapes.hasAny(c.handlers) || x.mayUse(c.funcs)
}

// needsWrap reports whether a handler uses the transaction of pavedroad's middleware.
func (x *Index) needsWrap(h *link.Func) bool { return x.library.Reaches(h, note.RoleTx) != nil }

// functions returns the repository's handlers and wrappers that an operand is made of.
func (x *Index) functions(handler trace.Operand) (funcs []*link.Func) {
	for o := range trace.Expand(handler, maxDepth, x.handlerSources) {
		for _, f := range x.directFunctions(o) {
			if f != nil && !f.Library && !slices.Contains(funcs, f) {
				funcs = append(funcs, f)
			}
		}
	}
	return funcs
}

// directFunctions returns the functions that an operand is, and the methods ServeHTTP of its type. Entries may be nil.
func (x *Index) directFunctions(o trace.Operand) []*link.Func {
	// A captured value is looked up in the enclosing function that owns it.
	o.In, o.Of = x.funcs.Owner(o), ""
	if o.In == nil {
		return nil
	}
	methods := []*link.Func{x.funcs["(*"+o.Type+").ServeHTTP"], x.funcs["("+o.Type+").ServeHTTP"]}
	return slices.Concat(o.Functions(x.program), methods)
}

// handlerSources returns the parts of a handler, and the results and arguments of the call that makes the handler.
func (x *Index) handlerSources(o trace.Operand) []trace.Operand {
	owner := x.funcs.Owner(o)
	if owner == nil {
		return nil
	}
	sources := trace.Operands(owner, o.Parts...)
	call := x.funcs.Producer(o)
	if call == nil {
		return sources
	}
	for _, callee := range call.Targets {
		sources = append(sources, trace.Operands(callee.Func, callee.Returns...)...)
	}
	return append(sources, trace.Operands(owner, call.Args...)...)
}
