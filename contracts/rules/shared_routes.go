package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// A route is a method and a path. In the path a parameter is "*", and the root is empty.
type route struct {
	method, path string // an empty method stands for all
	subtree      bool   // the route may serve the paths below it too
}

// parseRoute reads "POST /orders/{id}". A parameter may also be spelled :id.
func parseRoute(text string) route {
	var r route
	r.method, text, _ = strings.Cut(text, " ")
	for segment := range strings.SplitSeq(strings.TrimPrefix(text, "*"), "/") { // a leading * is an unknown prefix
		switch r.subtree = segment == "" || strings.HasPrefix(segment, "*") || strings.HasSuffix(segment, "...}"); {
		case segment == "" || segment == "{$}":
		case strings.ContainsAny(segment, ":{*"):
			r.path += "/*"
		default:
			r.path += "/" + segment
		}
	}
	return r
}

func routeOf(e service.Endpoint) route { return parseRoute(e.Method + " " + e.Path) }

// is reports whether a route in code names an operation exactly.
func (r route) is(e service.Endpoint) bool {
	return (r.method == "" || r.method == e.Method) && r.path == routeOf(e).path
}

// fits reports whether a route in code may serve an operation. The code may lack the prefix of
// a group, and the document that of its server.
func (r route) fits(e service.Endpoint) bool {
	path := routeOf(e).path
	if r.method != "" && r.method != e.Method {
		return false
	}
	if path != "" && strings.HasSuffix(r.path, path) || r.subtree && strings.Contains(path, strings.TrimSuffix(r.path, "/*")+"/") {
		return true
	}
	own, all := strings.Split(r.path, "/")[1:], strings.Split(path, "/")[1:]
	return len(own) <= len(all) && slices.EqualFunc(own, all[len(all)-len(own):], func(a, b string) bool { return a == b || a == "*" })
}

// operations returns the operation that a route certainly serves, if any, and the others that
// it may serve. Lint does not know the prefixes of groups, so an exact match counts only if
// the routes around it show no sign of one: each names an operation exactly, and no two the same.
func (r route) operations(endpoints []service.Endpoint, served []route) (certain string, possible []string) {
	fitting := slices.DeleteFunc(slices.Clone(endpoints), func(e service.Endpoint) bool { return !r.fits(e) })
	others := slices.Clone(served)
	if i := slices.Index(others, r); i >= 0 {
		others = slices.Delete(others, i, i+1)
	}
	if len(fitting) == 1 && !slices.ContainsFunc(others, func(other route) bool { return other.fits(fitting[0]) }) {
		return fitting[0].Name(), nil
	}
	named, prefixed := map[string]bool{}, !slices.ContainsFunc(fitting, r.is)
	for _, other := range served {
		if !slices.ContainsFunc(fitting, other.fits) {
			continue
		}
		i := slices.IndexFunc(endpoints, func(e service.Endpoint) bool { return (r.method == "" || e.Method == r.method) && other.is(e) })
		if prefixed = prefixed || i < 0 || named[endpoints[i].Name()]; prefixed {
			break
		}
		named[endpoints[i].Name()] = true
	}
	for _, e := range fitting {
		if !prefixed && r.is(e) {
			certain = e.Name()
		} else if prefixed || !named[e.Name()] {
			possible = append(possible, e.Name())
		}
	}
	return certain, possible
}

// routesOf returns a route of the code once for each of its methods. An unknown path is the root.
func routesOf(code codefacts.Route) (all []route) {
	if len(code.Methods) == 0 {
		return []route{parseRoute(" " + code.Path)}
	}
	for _, method := range code.Methods {
		all = append(all, parseRoute(method+" "+code.Path))
	}
	return all
}

// servedRoutes returns the routes with a known path, except those that may only mount a router.
func servedRoutes(s *target) (served []route) {
	for _, code := range s.read.Code.Routes {
		if code.Path != "" {
			served = append(served, routesOf(code)...)
		}
	}
	return slices.DeleteFunc(served, route.mounts)
}

// mounts reports whether a route takes every request below its path, as that of a mounted router does.
func (r route) mounts() bool { return r.method == "" && r.subtree }

const keylessRule = "lint/handler-ignores-idempotency-key"

// A keylessHandler is lint's finding about a handler that reads no key.
type keylessHandler struct {
	evctl.Finding
	formerItem string // of the verdict that release 0.2 gave for it; empty for a route that it did not read
}

// handlerBlame maps keyless handlers to the names of operations.
type handlerBlame struct {
	certain, possible map[string]*keylessHandler
	unassigned        []*keylessHandler // those whose first route certainly serves no one operation
}

func blameHandlers(s *target) handlerBlame {
	served := servedRoutes(s)
	var endpoints []service.Endpoint
	if s.API.State == service.Present {
		endpoints = s.Endpoints()
	}
	b := handlerBlame{certain: map[string]*keylessHandler{}, possible: map[string]*keylessHandler{}}
	for _, h := range withoutCovered(keylessHandlers(s, endpoints), s.read.Code.Routes) {
		var suspects []string
		assigned := false
		for i, text := range h.Routes {
			certain, possible := parseRoute(text).operations(endpoints, served)
			switch {
			case certain == "" || b.certain[certain] != nil:
			case i == 0 || certain == h.formerItem:
				b.certain[certain], assigned = h, true
			default: // an exception for the first route does not cover another
				b.certain[certain] = &keylessHandler{Finding: h.Finding}
				b.certain[certain].Message = h.Subject + " also handles " + text + ", and reads no idempotency key"
			}
			suspects = append(suspects, possible...)
		}
		for _, e := range endpoints { // an unknown route may be any that the code does not name
			if len(h.Routes) == 0 && !slices.ContainsFunc(served, func(r route) bool { return r.is(e) }) {
				suspects = append(suspects, e.Name())
			}
		}
		for _, name := range suspects {
			b.possible[name] = h
		}
		if !assigned {
			b.unassigned = append(b.unassigned, h)
		}
	}
	return b
}

// keylessHandlers returns the handlers of the service that read no key. Release 0.2 gave
// each operation the first handler left whose route was a suffix of its path, or the reverse.
// It read only a constant path that starts with a slash.
func keylessHandlers(s *target, endpoints []service.Endpoint) (handlers []*keylessHandler) {
	for _, f := range s.read.Code.Findings {
		if f.Rule == keylessRule && !f.Waived() {
			handlers = append(handlers, &keylessHandler{Finding: f, formerItem: f.Subject})
		}
	}
	left := slices.Clone(handlers)
	for _, e := range endpoints {
		i := slices.IndexFunc(left, func(h *keylessHandler) bool {
			if len(h.Routes) == 0 || !strings.Contains(h.Routes[0], " /") || strings.Contains(h.Routes[0], "*") || strings.Contains(h.Routes[0], "{$}") {
				return false
			}
			r, path := parseRoute(h.Routes[0]), routeOf(e).path
			return r.is(e) || r.method == e.Method && r.path != "" && path != "" && (strings.HasSuffix(path, r.path) || strings.HasSuffix(r.path, path))
		})
		if i >= 0 {
			left[i].formerItem = e.Name()
			left = slices.Delete(left, i, i+1)
		}
	}
	return handlers
}

// withoutCovered drops the routes on which middleware reads the key for a handler, and the
// handlers that have no other route. Lint's rule does not see every such middleware.
func withoutCovered(handlers []*keylessHandler, routes []codefacts.Route) []*keylessHandler {
	type use struct{ handler, route string } // the route is empty if its path is unknown
	covered, open := map[use]bool{}, map[use]bool{}
	for _, r := range routes {
		for _, method := range r.Methods {
			u := use{r.Handler, method + " " + r.Path}
			if r.Path == "" {
				u.route = ""
			}
			open[u] = open[u] || r.Key != codefacts.ReadsKey && !r.Guarded
			covered[u] = !open[u]
		}
	}
	return slices.DeleteFunc(handlers, func(h *keylessHandler) bool {
		if len(h.Routes) == 0 {
			return covered[use{h.Subject, ""}]
		}
		h.Routes = slices.DeleteFunc(slices.Clone(h.Routes), func(route string) bool { return covered[use{h.Subject, route}] })
		return len(h.Routes) == 0 && !open[use{h.Subject, ""}]
	})
}
