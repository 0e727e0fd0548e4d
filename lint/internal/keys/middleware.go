package keys

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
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

// A middleware deals with the keys of a router's requests.
type middleware struct {
	site    *link.Site
	use     codefacts.KeyUse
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
			m := middleware{site: s, use: x.use(funcs)}
			if slices.ContainsFunc(s.Args, func(v effects.Value) bool { return x.isLibraryMiddleware(f, v) }) {
				m.use = codefacts.ReadsKey
			}
			if m.use == codefacts.IgnoresKey || routers == nil {
				continue
			}
			for _, v := range routers {
				m.routers = append(m.routers, x.follow(f, v, false, 0)...)
				m.parents = append(m.parents, x.follow(f, v, true, 0)...)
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

// before returns what the middleware of a route's routers does with the key. Middleware of
// an unrelated router may read it, because one router may be mounted in the other.
func (x *Index) before(route *link.Site) codefacts.KeyUse {
	use, lineage := codefacts.IgnoresKey, x.follow(route.In, route.Recv, true, 0)
	within := func(r router) bool { return slices.Contains(lineage, r) }
	for _, m := range x.middleware {
		late := m.site.Notes[note.Ordered] != "" && m.site.In == route.In && m.site.Index > route.Index
		switch covers := slices.ContainsFunc(m.routers, within); {
		case covers && late:
		case covers && m.use == codefacts.ReadsKey:
			return m.use
		case covers || !slices.ContainsFunc(m.parents, within):
			use = codefacts.MayReadKey
		}
	}
	return use
}

// identify returns the router that a value of f is, if it can be told from others.
func (x *Index) identify(f *link.Func, v effects.Value) []router {
	switch f = x.owner(f, v); {
	case v.Kind == effects.Unknown || v.Kind == effects.Const || f == nil:
		return nil
	case v.Kind == effects.Param || v.Kind == effects.Result || v.Kind == effects.Recv:
		return []router{{kind: v.Kind, of: f.Key, index: v.Index}}
	}
	return []router{{kind: v.Kind, text: v.Text}}
}

// follow returns the routers that a value of f is: in its callers, inside the wrappers around it
// and in the function that returns it. With parents, it adds the routers that they are groups of.
func (x *Index) follow(f *link.Func, v effects.Value, parents bool, depth int) []router {
	found := x.identify(f, v)
	if f = x.owner(f, v); depth > maxDepth || f == nil {
		return found
	}
	add := func(in *link.Func, values ...effects.Value) {
		for _, v := range values {
			found = append(found, x.follow(in, v, parents, depth+1)...)
		}
	}
	v.Of = ""
	switch made := x.producer(f, v); {
	case made != nil && len(made.Site.Effects) > 0:
		if parents || !made.Site.Has(catalog.Group) {
			add(f, made.Recv)
		}
	case made != nil:
		for _, t := range made.Targets {
			if add(t.Func, t.Returns...); x.wrappers[t.Func] {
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
			if parents {
				add(s.In, s.Recv)
			}
		}
	case v.Kind == effects.Unknown:
		add(f, v.Parts...)
	}
	return found
}
