package cover

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
)

// A router is the part of a value that holds routes and middleware. A group is a router with a parent.
type router struct {
	parent     *value
	middleware []middleware
	routes     []*route // only in a root router, which also holds the routes of its groups
}

// A middleware is one registration of a middleware with a router or a route.
type middleware struct {
	argument
	onlyIn  *region // the branch that registers the middleware, outside of which the middleware is uncertain; nil if unconditional
	ordered bool    // the middleware applies only to the routes and groups that are registered later
}

// A route is one registration of a handler.
type route struct {
	pos        evctl.Position
	group      *value       // the router or group with which the handler is registered
	middleware []middleware // of the group at the time of the registration, and of the route itself
	handler    *value
}

// root returns the router to which a group belongs. Any other value is its own root.
func (v *value) root() *value {
	for v.parent != nil {
		v = v.parent
	}
	return v
}

func (v *value) hasRoutes() bool { return v != nil && v.root().routes != nil }

// certainMiddleware returns the middleware that a router has on every path to the current point.
func (v *value) certainMiddleware() []middleware {
	isUncertain := func(m middleware) bool { return m.onlyIn != nil && m.onlyIn.closed }
	return slices.DeleteFunc(slices.Clone(v.middleware), isUncertain)
}

// allMiddleware returns the middleware that runs before the handler of a route.
// A middleware that is not ordered applies even if it was registered after the route.
func (r *route) allMiddleware() []middleware {
	all := slices.Clone(r.middleware)
	for group := r.group; group != nil; group = group.parent {
		for _, m := range group.certainMiddleware() {
			if !m.ordered {
				all = append(all, m)
			}
		}
	}
	return all
}

// register executes a call that adds to a router, and returns the router or the new group:
//
//	r.Use(auth)
//	r.Group("/v1", auth)
//	r.Post("/orders", auth, create)
func (in *interpreter) register(c *call) *value {
	group := unknown() // a call such as http.Handle(…) has no receiver
	if len(c.receiver) > 0 && c.receiver[0] != nil {
		group = c.receiver[0]
	}
	if c.is(catalog.Group) {
		group = &value{createdIn: in.region, router: router{parent: group, middleware: group.certainMiddleware()}}
	}
	r := &route{pos: c.site.Pos, group: group, middleware: group.certainMiddleware()} // used only if the call adds a route
	handlerIndex, hasHandler := c.handlerIndex()
	for i, a := range c.args {
		m := middleware{argument: a, ordered: c.appliesInOrder()}
		mayBeMiddleware := a.shape == wiring.Handler || a.shape == wiring.Wrapper
		switch {
		case hasHandler && i == handlerIndex:
			r.handler = a.value
		case a.shape == wiring.Callback && c.is(catalog.Group): // r.Route("/v1", func(r chi.Router) { … })
			in.apply(a.value, []argument{{group, wiring.Router}}, wiring.Other)
		case !mayBeMiddleware: // a path or an option
			in.escape(a.value)
		case c.is(catalog.Route):
			r.middleware = append(r.middleware, m)
		case c.limitsMiddlewareToPrefix():
			continue // paths are not compared, so such a middleware proves nothing
		default: // a middleware of the router or of the new group
			in.addMiddleware(group, m)
		}
	}
	if c.is(catalog.Route) && !in.Safe(c.site) { // a safe route needs no key, and therefore no proof
		in.addRoute(r)
	}
	return group
}

// handlerIndex returns the index of a route's handler among the arguments.
// The handler is the last argument that takes a request.
func (c *call) handlerIndex() (index int, ok bool) {
	if !c.is(catalog.Route) {
		return 0, false
	}
	for i, a := range slices.Backward(c.args) {
		if a.servesRequests() || a.shape == wiring.Reader {
			return i, true
		}
	}
	return 0, false
}

// limitsMiddlewareToPrefix recognises app.Use("/prefix", auth), which covers only some routes of the router.
func (c *call) limitsMiddlewareToPrefix() bool {
	_, isPathOfGroup := c.site.Roles[catalog.Path]
	mayBePrefix := func(a argument) bool { return a.shape == wiring.Other } // no function and no router
	return !isPathOfGroup && slices.ContainsFunc(c.args, mayBePrefix)
}

// addMiddleware registers a middleware. The registration is conditional if the router comes from another region:
//
//	r := chi.NewRouter()
//	if cfg.Strict { r.Use(requireKey) } // certain only within the braces
//
// The pairing mode looks for every middleware that may run, so it treats each registration as certain.
func (in *interpreter) addMiddleware(group *value, m middleware) {
	if group.createdIn != in.region && !in.pairing {
		m.onlyIn = in.region
	}
	group.middleware = append(group.middleware, m)
}

func (in *interpreter) addRoute(r *route) {
	root := r.group.root()
	if isFirstRoute := root.routes == nil; isFirstRoute {
		in.routers = append(in.routers, root)
	}
	root.routes = append(root.routes, r)
}

// appliesInOrder reports whether the catalogue says that the router applies a middleware only to later routes.
func (c *call) appliesInOrder() bool { return c.site.Notes[note.Ordered] != "" }
