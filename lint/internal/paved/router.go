package paved

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Cover says whether the middleware handles the requests of a route.
type Cover int

// The covers, in ascending strength.
const (
	Never Cover = iota
	Maybe
	Surely
)

// A router identifies a value that routes may be registered with.
type router struct {
	kind  effects.Kind
	text  string // a place, a field, or the key of the function whose parameter or site the value is
	index int
}

// A routers is what a value may be or hold. A router that a function with several callers makes is only Maybe the value.
type routers struct {
	found map[router]Cover
	open  bool // the value may also be a router of unknown origin
}

func (a *routers) meets(b *routers) (cover Cover) {
	for r, sure := range a.found {
		cover = max(cover, min(sure, b.found[r]))
	}
	return cover
}

// A scope holds the routers that one call puts behind the middleware.
type scope struct {
	site    *link.Site
	inside  *routers
	parents *routers // that a group with the middleware belongs to
}

// covers tells whether a scope holds a route, which is registered with one of the routers or with a group of it.
func (s scope) covers(route *link.Site, on *routers) Cover {
	switch cover := on.meets(s.inside); {
	case cover != Never && s.site.Notes[note.Ordered] != "" && s.site.In == route.In && route.Index < s.site.Index:
		return Never
	case cover != Never:
		return cover
	case (on.open || s.inside.open) && on.meets(s.parents) == Never:
		return Maybe
	}
	return Never
}

// findScopes lists the routers that are given to Wrap or have it as middleware, and those mounted in them.
func (x *Index) findScopes() {
	var routes []*link.Site
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			v := s.Roles[catalog.Func]
			if s.Site.Has(catalog.Group) && v.Kind == effects.FuncRef {
				x.groups[v.Text] = append(x.groups[v.Text], s)
			}
			if s.Site.Has(catalog.Route) && !f.Library {
				routes = append(routes, s)
			}
		}
	}
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			next, on := scope{s, newRouters(), newRouters()}, s.Recv
			if s.Site.Has(catalog.Group) {
				on = effects.Value{Kind: effects.Result, Index: s.Index}
			}
			if h, ok := s.Roles[catalog.Func]; ok && Note(s, note.Deprecated) != "" && Note(s, note.Role) == note.RoleWrap {
				x.behind(next.inside, f, h, Surely)
			} else if (s.Site.Has(catalog.Middleware) || s.Site.Has(catalog.Group)) && x.inArguments(s, 0) {
				trail{x, next.inside, false}.follow(f, on, Surely, 0)
				trail{x, next.parents, true}.follow(f, on, Surely, 0)
			}
			if len(next.inside.found) > 0 || next.inside.open {
				x.mount(next.inside, routes)
				x.scopes = append(x.scopes, next)
			}
		}
	}
}

// mount adds the routers that are the handlers of a router's routes.
func (x *Index) mount(inside *routers, routes []*link.Site) {
	for size := -1; size < len(inside.found); {
		size = len(inside.found)
		for _, s := range routes {
			if cover := x.lineage(s).meets(inside); cover != Never && len(s.Args) > 0 {
				x.behind(inside, s.In, s.Args[len(s.Args)-1], cover)
			}
		}
	}
}

// behind adds the routers that a handler is made of. A handler that ends in functions of the repository has none.
func (x *Index) behind(to *routers, f *link.Func, h effects.Value, sure Cover) {
	funcs := x.functions(f, h, 0)
	passes := func(g *link.Func) bool {
		return g.Request.Delegates || g.Request.Escapes && strings.HasSuffix(g.Name, ".ServeHTTP")
	}
	switch {
	case h.Kind == effects.Const || h.Kind == effects.FuncRef:
	case slices.ContainsFunc(funcs, func(g *link.Func) bool { return !passes(g) }):
	default:
		trail{x, to, false}.follow(f, h, sure, 0)
		to.open = to.open || x.server(h) != nil
	}
}

// lineage returns the routers that a route is registered with, and those that they are groups of.
func (x *Index) lineage(route *link.Site) *routers {
	if x.lineages[route] == nil {
		on := route.Recv
		if strings.HasPrefix(route.Func, "net/http.Handle") {
			on = effects.Value{Kind: effects.Global, Text: "net/http.DefaultServeMux"}
		}
		x.lineages[route] = newRouters()
		trail{x, x.lineages[route], true}.follow(route.In, on, Surely, 0)
	}
	return x.lineages[route]
}

func newRouters() *routers { return &routers{found: map[router]Cover{}} }

// A trail collects where a value comes from.
type trail struct {
	*Index
	to      *routers
	parents bool // it leads from a group to its router
}

func (t trail) follow(f *link.Func, v effects.Value, sure Cover, depth int) {
	if v.Of != "" {
		f, v.Of = t.funcs[v.Of], ""
	}
	if f == nil || depth > 2*maxDepth {
		t.to.open = true
		return
	}
	all := func(in *link.Func, sure Cover, values ...effects.Value) {
		for _, v := range values {
			t.follow(in, v, sure, depth+1)
		}
	}
	r := router{v.Kind, v.Text, v.Index}
	switch v.Kind {
	case effects.Const, effects.FuncRef:
		return
	case effects.Unknown:
		t.to.open = t.to.open || len(v.Parts) == 0 && t.parents
		all(f, sure, v.Parts...)
		return
	case effects.Param, effects.Result, effects.Recv:
		r.text = f.Key
	case effects.Local:
		if !strings.Contains(v.Text, "/") { // a variable, an element or a literal; a library's constructor names its package
			r.text, t.to.open = packageOf(f)+"/"+v.Text, t.to.open || len(v.Parts) == 0
			all(f, sure, v.Parts...)
		}
		if strings.Contains(v.Text, ".go:") {
			t.to.found[r] = max(t.to.found[r], sure)
		}
		return
	}
	if t.to.found[r] >= sure {
		return
	}
	t.to.found[r] = sure
	switch made := t.producer(f, v); {
	case made != nil && (made.Site.Has(catalog.Group) || made.Site.Has(catalog.Route) || made.Site.Has(catalog.Middleware)):
		if t.parents || !made.Site.Has(catalog.Group) {
			all(f, sure, made.Recv)
		}
	case made != nil:
		wrapper := len(made.Targets) == 0
		for _, target := range made.Targets {
			if len(target.Callers) > 1 {
				all(target.Func, Maybe, target.Returns...)
			} else {
				all(target.Func, sure, target.Returns...)
			}
			wrapper = wrapper || target.Library || slices.ContainsFunc(target.Params, func(p effects.Parameter) bool { return p.Type == "net/http.Handler" })
		}
		if wrapper && !t.parents {
			all(f, sure, made.Args...)
		}
		t.to.open = t.to.open || len(made.Targets) == 0 && Note(made, note.Role) == ""
	case v.Kind == effects.Param:
		for _, s := range f.Callers {
			if v.Index < len(s.Args) && !s.Site.Has(catalog.Group) {
				all(s.In, sure, s.Args[v.Index])
			}
		}
		for _, s := range t.groups[f.Key] {
			if t.parents {
				all(s.In, sure, s.Recv)
			}
		}
		t.to.open = t.to.open || t.parents && len(f.Callers)+len(t.groups[f.Key]) == 0
	default: // a field or a package variable
		t.to.open = true
	}
}
