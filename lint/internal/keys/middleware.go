package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/cover"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the middleware that may deal with keys, and the routes that it may stand before.

// A middleware is a call, such as router.Use(withKeys), that installs code which may deal with idempotency keys.
type middleware struct {
	site     *link.Site
	routers  []router // the routers that it may be installed on; empty if they are not known
	parents  []router // those routers, and the routers that they are subrouters of
	namesKey bool     // it surely deals with keys
	trusted  bool     // it is a library's key middleware, or is named for keys; any other may only log the key
}

// findMiddleware records the middleware that deals with keys, and returns the functions of all
// routes and middleware.
func (x *Index) findMiddleware() funcSet {
	attached := funcSet{}
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			funcs, routers := x.attachedBy(s)
			for _, g := range funcs {
				attached[g] = true
			}
			if installsMiddleware := routers != nil; !installsMiddleware {
				continue
			}
			dealsWithKeys := x.takesLibraryMiddleware(s) || x.library.Takes(s) || x.mayUse(funcs)
			if dealsWithKeys {
				x.addMiddleware(s, funcs, routers)
			}
		}
	}
	return attached
}

func (x *Index) addMiddleware(s *link.Site, funcs []*link.Func, routers []effects.Value) {
	trusted := x.takesLibraryMiddleware(s) || slices.ContainsFunc(funcs, func(f *link.Func) bool { return catalog.IsKeyName(f.Key) })
	m := middleware{site: s, trusted: trusted, namesKey: trusted || slices.ContainsFunc(funcs, x.namesKey)}
	for _, o := range trace.Operands(s.In, routers...) {
		m.routers = append(m.routers, routerSearch{Index: x, skipsFactories: true}.find(o)...)
		m.parents = append(m.parents, routerSearch{Index: x, skipsFactories: true, withParents: true}.find(o)...)
	}
	x.middleware = append(x.middleware, m)
}

// attachedBy returns the handlers and middleware that a site registers, and the values that may be their router.
// Routers is nil if the site registers a single route, or nothing at all.
func (x *Index) attachedBy(s *link.Site) (funcs []*link.Func, routers []effects.Value) {
	switch {
	case s.Site.Has(catalog.Route): // router.POST(path, handlers...)
		routers = nil // the handlers serve this route only
	case s.Site.Has(catalog.Group): // router.Group(path, middleware...)
		routers = []effects.Value{resultOf(s)}
	case s.Site.Has(catalog.Middleware): // router.Use(middleware...)
		routers = []effects.Value{s.Recv}
	default:
		return x.wrappedAround(s)
	}
	for _, arg := range trace.Operands(s.In, s.Args...) {
		funcs = append(funcs, x.functions(arg)...)
	}
	// A function that registers routes, such as f in router.Group(f), is no handler and no middleware.
	return slices.DeleteFunc(funcs, x.routing.has), routers
}

// wrappedAround recognises a call that wraps a whole router, such as withKeys(mux). It returns the functions of
// the wrapper, and the arguments, one of which may be the router. For any other call, both results are nil.
func (x *Index) wrappedAround(s *link.Site) (funcs []*link.Func, routers []effects.Value) {
	callsWrapper := slices.ContainsFunc(s.Targets, func(t link.Target) bool { return x.wrappers[t.Func] })
	if len(s.Args) == 0 || !callsWrapper {
		return nil, nil
	}
	funcs = x.functions(trace.Operand{Value: resultOf(s), In: s.In})
	delegates := slices.ContainsFunc(funcs, func(f *link.Func) bool { return f.Request.Delegates })
	if !delegates || !all(funcs, x.wrappers.has) {
		return nil, nil
	}
	return funcs, s.Args
}

func resultOf(s *link.Site) effects.Value { return effects.Value{Kind: effects.Result, Index: s.Index} }

// takesLibraryMiddleware reports whether an argument of a site is made by a function that the catalogue knows to read the key.
// Unlike r.Header.Get(name), the constructor of such a middleware has no argument with a role.
func (x *Index) takesLibraryMiddleware(s *link.Site) bool {
	return slices.ContainsFunc(trace.Operands(s.In, s.Args...), func(arg trace.Operand) bool {
		call := x.funcs.Producer(arg)
		return call != nil && call.Site.Has(catalog.ReadKey) && len(call.Roles) == 0
	})
}

// namesKey reports whether a function reads the key, or is named for keys.
func (x *Index) namesKey(f *link.Func) bool { return x.reads[f] || About(f) }

// routersOf returns the routers that a site's receiver may be, and their parents.
func (x *Index) routersOf(s *link.Site) []router {
	return routerSearch{Index: x, withParents: true}.find(trace.Operand{Value: s.Recv, In: s.In})
}

// standsBefore is a stricter mayCover for one middleware. A library's root routers cannot be told apart here,
// so their middleware counts for every route, unless package cover has found the routes behind a key middleware.
func (x *Index) standsBefore(m middleware, route *link.Site) bool {
	routers := x.routersOf(route)
	if overlap(m.routers, routers) {
		return !paved.AddedTooLate(m.site, route)
	}
	isGroup := func(r router) bool {
		return r.kind == effects.Param && x.groups[r.owner] != nil || r.kind == effects.Result && x.funcs[r.owner].Sites[r.index].Site.Has(catalog.Group)
	}
	if !m.site.Site.Has(catalog.Middleware) || overlap(m.parents, routers) || slices.ContainsFunc(m.routers, isGroup) {
		return false
	}
	for _, proof := range x.proofs() {
		if proof == cover.ByMiddleware || proof == cover.Doubtful {
			return false
		}
	}
	return true
}

func overlap(a, b []router) bool {
	return slices.ContainsFunc(a, func(r router) bool { return slices.Contains(b, r) })
}

// mayCover reports whether a middleware that deals with keys may stand before a route:
//
//   - A middleware of the route's router, or of a parent of that router, may unless it is added too late.
//   - A middleware of another group below one of these routers may not.
//   - A middleware of an unrelated router may, because one router may be mounted in the other.
func (x *Index) mayCover(route *link.Site) bool {
	if x.hasUnattachedMiddleware {
		return true
	}
	routers := x.routersOf(route)
	return slices.ContainsFunc(x.middleware, func(m middleware) bool {
		if overlap(m.routers, routers) {
			return !paved.AddedTooLate(m.site, route)
		}
		inOtherGroup := overlap(m.parents, routers)
		return !inOtherGroup
	})
}
