package paved

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A scope holds the routers that one call puts behind the middleware.
type scope struct {
	site    *link.Site
	inside  *routerSet // the routers whose routes are behind the middleware
	parents *routerSet // the router that gets the middleware, and the routers that it is a subrouter of
}

// covers tells whether a scope holds a route, given the routers of that route.
func (s scope) covers(route *link.Site, routers *routerSet) Cover {
	cover := routers.overlap(s.inside)
	if cover != Never {
		if AddedTooLate(s.site, route) {
			return Never
		}
		return cover
	}
	// No known router of the route is inside the scope.
	if routers.overlap(s.parents) != Never { // the route belongs to a parent of the scope's router, or to another group
		return Never
	}
	if routers.incomplete || s.inside.incomplete { // an unknown router may be in both sets
		return Maybe
	}
	return Never
}

// AddedTooLate reports whether a middleware misses a route because one function registers the route first.
// This applies only to routers whose middleware affects just the routes that are registered after it.
func AddedTooLate(middleware, route *link.Site) bool {
	orderMatters := middleware.Notes[note.Ordered] != ""
	routeComesFirst := middleware.In == route.In && route.Index < middleware.Index
	return orderMatters && routeComesFirst
}

// Groups returns the sites that pass a group of a router to a function, by the key of that function:
//
//	router.Group(func(group chi.Router) { … })
func Groups(p *link.Program) map[string][]*link.Site {
	groups := map[string][]*link.Site{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if v := s.Roles[catalog.Func]; s.Site.Has(catalog.Group) && v.Kind == effects.FuncRef {
				groups[v.Text] = append(groups[v.Text], s)
			}
		}
	}
	return groups
}

// routes returns the repository's sites that register a route.
func (x *Index) routes() (routes []*link.Site) {
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Route) && !f.Library {
				routes = append(routes, s)
			}
		}
	}
	return routes
}

// findScopes records the scope of each site that puts a router behind the middleware.
func (x *Index) findScopes() {
	routes := x.routes()
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			sc := x.scopeOf(s)
			if mayHoldRouter := len(sc.inside.found) > 0 || sc.inside.incomplete; mayHoldRouter {
				x.addMounted(sc.inside, routes)
				x.scopes = append(x.scopes, sc)
			}
		}
	}
}

// scopeOf returns the scope of a site, which is empty unless the site is like one of these:
//
//	keys.Wrap(router)
//	router.Use(keys.Wrap)
//	router.Group("/orders", keys.Wrap)
func (x *Index) scopeOf(s *link.Site) scope {
	out := scope{site: s, inside: newRouterSet(), parents: newRouterSet()}
	isWrapCall := takesHandler(s) && isDeprecated(s) && hasRole(s, note.RoleWrap) // Handle takes one handler, and never a router
	if isWrapCall {
		x.addRoutersIn(out.inside, handlerOf(s), Surely)
		return out
	}
	takesMiddleware := s.Site.Has(catalog.Middleware) || s.Site.Has(catalog.Group)
	if !takesMiddleware || !x.Takes(s) {
		return out
	}
	on := operand(s, s.Recv)       // the router that gets the middleware
	if s.Site.Has(catalog.Group) { // the middleware applies to the new group, which is the result of the call
		on.Value = effects.Value{Kind: effects.Result, Index: s.Index}
	}
	routerSearch{Index: x, set: out.inside}.visit(on, Surely, 0)
	routerSearch{Index: x, set: out.parents, withParents: true}.visit(on, Surely, 0)
	return out
}

// addMounted adds the routers that are mounted in a set's routers, as in outer.Handle("/api/", inner), until none is new.
func (x *Index) addMounted(set *routerSet, routes []*link.Site) {
	for {
		before := len(set.found)
		for _, route := range routes {
			cover := x.routersOf(route).overlap(set)
			if cover != Never && len(route.Args) > 0 {
				handler := operand(route, route.Args[len(route.Args)-1])
				x.addRoutersIn(set, handler, cover)
			}
		}
		if len(set.found) == before {
			return
		}
	}
}

// addRoutersIn adds the routers that a handler is or wraps, such as mux in logged(mux).
// It adds nothing if the handler leads to a function that answers the request itself.
func (x *Index) addRoutersIn(set *routerSet, handler trace.Operand, certainty Cover) {
	if handler.Kind == effects.Const || handler.Kind == effects.FuncRef { // neither is a router
		return
	}
	if slices.ContainsFunc(x.functions(handler, 0), endsRequest) {
		return
	}
	routerSearch{Index: x, set: set}.visit(handler, certainty, 0)
	if x.serveHTTP(handler) != nil { // the repository's own ServeHTTP may pass the request to any router
		set.incomplete = true
	}
}

// endsRequest reports whether a function passes its request to no further handler.
func endsRequest(f *link.Func) bool {
	mayDispatch := f.Request.Escapes && strings.HasSuffix(f.Name, ".ServeHTTP")
	return !f.Request.Delegates && !mayDispatch
}
