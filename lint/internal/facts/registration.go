package facts

import (
	"cmp"
	"iter"
	"net/http"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/link"
)

// This file lists the routes of a program.

// routes returns all routes of a program, each with its use of an idempotency key.
func routes(p *link.Program) (out []codefacts.Route) {
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		for s, r := range registrations(p, f) {
			if s.Notes["kind"] != "mount" { // Mount attaches a router, and is no route
				out = append(out, r.fact(keyIndex(p), s))
			}
		}
	}
	return out
}

func keyIndex(p *link.Program) *keys.Index {
	return link.Shared(p, func(p *link.Program) *keys.Index {
		return keys.New(p, func(s *link.Site) bool { return RouteOf(p, s).onlyReads() })
	})
}

// IsCovered reports whether a key middleware stands before the route, whose registration ends at a site.
func (r Route) IsCovered(p *link.Program, s *link.Site) bool {
	return keyIndex(p).Covers(cmp.Or(r.handlerSite, s), r.Methods)
}

// PostRoutes visits the routes of a function that take POST. Each route is narrowed to POST, and
// includes the handlers inside its wrappers. A mixed route takes every method, or POST after another method.
func PostRoutes(p *link.Program, f *link.Func, visit func(s *link.Site, r Route, isMixed bool)) {
	for s, r := range registrations(p, f) {
		_, namesMethod := s.Roles[catalog.Method]
		takesAll := r.Methods == nil && !namesMethod && r.hasKnownPath() && s.Notes["kind"] == ""
		if i := slices.Index(r.Methods, http.MethodPost); takesAll || i >= 0 {
			r.Methods = []string{http.MethodPost}
			r.Handlers = slices.Concat(r.Handlers, keyIndex(p).Wrapped(cmp.Or(r.handlerSite, s)))
			visit(s, r, i != 0)
		}
	}
}

// fact returns the fact for a route whose registration ends at a site.
func (r Route) fact(index *keys.Index, s *link.Site) codefacts.Route {
	all, known := r.allMethods()
	route := index.Route(cmp.Or(r.handlerSite, s), all)
	route.Position = s.Pos
	route.Methods = all
	// A route with unknown methods may take none that needs a key, so it does not surely ignore the key.
	if !known && route.Key == codefacts.IgnoresKey {
		route.Key = codefacts.MayReadKey
	}
	if r.hasKnownPath() {
		route.Path = r.starred().path()
	}
	return route
}

// registrations visits each route that a function registers, at the last call of its chain.
// In r.HandleFunc("/orders", h).Methods("POST"), that is the call of Methods.
func registrations(p *link.Program, f *link.Func) iter.Seq2[*link.Site, Route] {
	return func(yield func(*link.Site, Route) bool) {
		continued := continuedCalls(f)
		for _, s := range f.Sites {
			if !s.Site.Has(catalog.Route) {
				continue
			}
			// A call that names both handler and method is a whole route, even if the chain goes on.
			isComplete := registers(s) && methods(s) != nil
			if continued[s] && !isComplete {
				continue
			}
			if !yield(s, RouteOf(p, s)) {
				return
			}
		}
	}
}

// continuedCalls returns the calls of a function to which a later call for the same route is chained.
func continuedCalls(f *link.Func) map[*link.Site]bool {
	continued := map[*link.Site]bool{}
	for _, s := range f.Sites {
		if !s.Site.Has(catalog.Route) || startsNewRoute(s) {
			continue
		}
		for before := chainedTo(s); before != nil && !continued[before]; before = chainedTo(before) {
			continued[before] = true
		}
	}
	return continued
}
