package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A router identifies a value that routes are registered with.
type router struct {
	kind  effects.Kind
	of    string // the key of the function whose parameter or site the value is
	index int
	text  string
}

// A middleware may deal with the keys of a router's requests.
type middleware struct {
	site    *link.Site
	routers []router // any of them may be the one; none if it is not known
	parents []router // that they are groups of
}

// findMiddleware lists the middleware that deals with keys, and returns the functions of all
// routes and middleware.
func (x *Index) findMiddleware() set {
	placed := set{}
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			funcs, routers := x.attached(s)
			for _, g := range funcs {
				placed[g] = true
			}
			library := slices.ContainsFunc(s.Args, func(v effects.Value) bool { return x.isLibraryMiddleware(f, v) })
			if routers == nil || !library && !x.library.Takes(s) && !x.mayUse(funcs) {
				continue
			}
			m := middleware{site: s}
			for _, v := range routers {
				m.routers = append(m.routers, x.follow(origin{f, v}, reach{sole: true}, 0)...)
				m.parents = append(m.parents, x.follow(origin{f, v}, reach{sole: true, parents: true}, 0)...)
			}
			x.middleware = append(x.middleware, m)
		}
	}
	return placed
}

// attached returns the functions that a site puts before requests and, unless they serve
// one route, the values of which one is their router.
func (x *Index) attached(s *link.Site) (funcs []*link.Func, routers []effects.Value) {
	result := effects.Value{Kind: effects.Result, Index: s.Index}
	switch {
	case s.Site.Has(catalog.Route):
	case s.Site.Has(catalog.Group):
		routers = []effects.Value{result}
	case s.Site.Has(catalog.Middleware):
		routers = []effects.Value{s.Recv}
	case len(s.Args) > 0 && slices.ContainsFunc(s.Targets, func(t link.Target) bool { return x.wrappers[t.Func] }): // withKeys(mux)
		funcs = x.functions(s.In, result, 0)
		if slices.ContainsFunc(funcs, func(f *link.Func) bool { return !x.wrappers[f] }) || !slices.ContainsFunc(funcs, func(f *link.Func) bool { return f.Request.Delegates }) {
			return nil, nil
		}
		return funcs, s.Args
	default:
		return nil, nil
	}
	for _, arg := range s.Args {
		funcs = append(funcs, x.functions(s.In, arg, 0)...)
	}
	return slices.DeleteFunc(funcs, func(f *link.Func) bool { return x.routing[f] }), routers
}

// isLibraryMiddleware reports whether a value is made by a function that the catalogue knows to read the key.
func (x *Index) isLibraryMiddleware(f *link.Func, v effects.Value) bool {
	made := x.producer(f, v)
	return made != nil && made.Site.Has(catalog.ReadKey) && len(made.Roles) == 0
}

// mayCover reports whether a middleware that deals with keys may stand before a route. That of an
// unrelated router may, because one router may be mounted in the other.
func (x *Index) mayCover(route *link.Site) bool {
	lineage := x.follow(origin{route.In, route.Recv}, reach{parents: true}, 0)
	within := func(r router) bool { return slices.Contains(lineage, r) }
	return slices.ContainsFunc(x.middleware, func(m middleware) bool {
		if slices.ContainsFunc(m.routers, within) {
			return m.site.Notes[note.Ordered] == "" || m.site.In != route.In || m.site.Index <= route.Index
		}
		return !slices.ContainsFunc(m.parents, within)
	})
}

// An origin is a value of a function.
type origin struct {
	in    *link.Func
	value effects.Value
}

// A reach says how far a router is followed.
type reach struct {
	parents bool // to the routers that it is a group of
	sole    bool // not into a function with several callers, which makes another router for each
}

// identify returns the router that a value is, if it can be told from others.
func (x *Index) identify(o origin) []router {
	switch f, v := x.owner(o.in, o.value), o.value; {
	case v.Kind == effects.Unknown || v.Kind == effects.Const || f == nil:
		return nil
	case v.Kind == effects.Param || v.Kind == effects.Result || v.Kind == effects.Recv:
		return []router{{kind: v.Kind, of: f.Key, index: v.Index}}
	}
	return []router{{kind: o.value.Kind, text: o.value.Text}}
}

// follow returns the routers that a value may be.
func (x *Index) follow(o origin, far reach, depth int) []router {
	found := x.identify(o)
	if depth <= maxDepth {
		for _, from := range x.origins(o, far) {
			found = append(found, x.follow(from, far, depth+1)...)
		}
	}
	return found
}

// origins returns where a router comes from: the callers of its function, the inside of a
// wrapper around it, or the function that returns it.
func (x *Index) origins(o origin, far reach) (found []origin) {
	f, v := x.owner(o.in, o.value), o.value
	if f == nil {
		return nil
	}
	add := func(in *link.Func, values ...effects.Value) {
		for _, v := range values {
			found = append(found, origin{in, v})
		}
	}
	v.Of = ""
	switch made := x.producer(f, v); {
	case made != nil && len(made.Site.Effects) > 0:
		if far.parents || !made.Site.Has(catalog.Group) {
			add(f, made.Recv)
		}
	case made != nil:
		for _, t := range made.Targets {
			if !far.sole || len(t.Func.Callers) <= 1 {
				add(t.Func, t.Returns...)
			}
			if x.wrappers[t.Func] {
				add(f, made.Args...)
			}
		}
	case v.Kind == effects.Param:
		for _, s := range f.Callers {
			if v.Index < len(s.Args) && !s.Site.Has(catalog.Group) {
				add(s.In, s.Args[v.Index])
			}
		}
		for _, s := range x.groups[f.Key] {
			if far.parents {
				add(s.In, s.Recv)
			}
		}
	case v.Kind == effects.Unknown:
		add(f, v.Parts...)
	}
	return found
}
