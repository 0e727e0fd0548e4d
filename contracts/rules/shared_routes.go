package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// A route is a method and a path. In the path a parameter is "*", and the root is empty.
type route struct{ method, path string }

// parseRoute reads "POST /orders/{id}". A parameter may also be spelled :id.
func parseRoute(text string) route {
	var r route
	r.method, text, _ = strings.Cut(text, " ")
	for segment := range strings.SplitSeq(text, "/") {
		switch {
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

// fits reports whether a route in code may be that of an operation. The code may lack the
// prefix of a group, and the document that of its server.
func (r route) fits(operation route) bool {
	return r.method == operation.method && (strings.HasSuffix(operation.path, r.path) || operation.path != "" && strings.HasSuffix(r.path, operation.path))
}

// operations returns the names of the operations that a route in code may serve. Others are
// the service's other routes. An exact match wins, unless one of those may serve it too.
func (r route) operations(endpoints []service.Endpoint, others []route) (names []string) {
	documented := func(other route) bool {
		return other != r && slices.ContainsFunc(endpoints, func(e service.Endpoint) bool { return routeOf(e) == other })
	}
	for _, e := range endpoints {
		switch operation := routeOf(e); {
		case operation == r && !slices.ContainsFunc(others, func(other route) bool { return other.fits(r) && !documented(other) }):
			return []string{e.Name()}
		case r.fits(operation) && (operation == r || !slices.Contains(others, operation)):
			names = append(names, e.Name())
		}
	}
	return names
}

// assignHandlers maps lint's findings about handlers to operations, by name. A route that fits
// several operations makes each a suspect. The findings that blame no operation are returned too.
func assignHandlers(s *target, handlers []evctl.Finding) (blamed, suspected map[string]*evctl.Finding, elsewhere []evctl.Finding) {
	var served []route
	for _, i := range s.read.Code.Interactions {
		if i.Kind == codefacts.Serves {
			served = append(served, parseRoute(i.Name))
		}
	}
	var endpoints []service.Endpoint
	if s.API.State == service.Present {
		endpoints = s.Endpoints()
	}
	blamed, suspected = map[string]*evctl.Finding{}, map[string]*evctl.Finding{}
	for _, f := range handlers {
		assigned := false
		for _, text := range f.Routes {
			r, others := parseRoute(text), slices.Clone(served)
			if i := slices.Index(others, r); i >= 0 {
				others = slices.Delete(others, i, i+1)
			}
			names := r.operations(endpoints, others)
			if len(names) == 1 && blamed[names[0]] == nil {
				blamed[names[0]], assigned = &f, true
				continue
			}
			for _, name := range names {
				suspected[name] = &f
			}
		}
		if !assigned {
			elsewhere = append(elsewhere, f)
		}
	}
	return blamed, suspected, elsewhere
}
