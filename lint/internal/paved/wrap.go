package paved

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// Wraps reports whether the middleware may stand before a route: around its handler, among
// the middleware of its router, or around a whole router.
func (x *Index) Wraps(route *link.Site) bool { return x.cover(route) != Never }

func (x *Index) cover(route *link.Site) (cover Cover) {
	if x.Takes(route) {
		return Surely
	}
	for _, s := range x.scopes {
		if !x.inOtherCommand(s.site, route) {
			cover = max(cover, s.covers(route, x.lineage(route)))
		}
	}
	return cover
}

// Takes reports whether an argument of a site may be Wrap, or a handler that went through Wrap.
func (x *Index) Takes(s *link.Site) bool {
	return len(x.sites[note.RoleWrap]) > 0 && x.inArguments(s, 0)
}

// Used reports whether the command of a route wraps anything.
func (x *Index) Used(route *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool { return !x.inOtherCommand(wrap, route) })
}

// PassesWrap reports whether the command of a route uses Wrap as a value, which may reach any route.
func (x *Index) PassesWrap(route *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool { return wrap.How == effects.Later && !x.inOtherCommand(wrap, route) })
}

func (x *Index) inArguments(s *link.Site, depth int) bool {
	return slices.ContainsFunc(s.Args, func(v effects.Value) bool { return x.wrapped(s.In, v, depth+1) })
}

// wrapped reports whether a value of f is Wrap, or a handler that went through it.
func (x *Index) wrapped(f *link.Func, v effects.Value, depth int) bool {
	if depth > maxDepth {
		return false
	}
	returns := func(g *link.Func) bool {
		return g != nil && slices.ContainsFunc(g.Returns, func(r effects.Value) bool { return x.wrapped(g, r, depth+1) })
	}
	if made := x.producer(f, v); made != nil {
		return Note(made, note.Role) == note.RoleWrap || x.wrapped(made.In, made.Called, depth+1) || x.inArguments(made, depth) ||
			slices.ContainsFunc(made.Targets, func(t link.Target) bool { return returns(t.Func) })
	}
	switch v.Kind {
	case effects.FuncRef:
		return note.IsWrap(v.Text) || returns(x.funcs[v.Text]) || x.adapts(x.funcs[v.Text])
	case effects.Param:
		return v.Of == "" && len(f.Callers) > 0 && !slices.ContainsFunc(f.Callers, func(c *link.Site) bool {
			return v.Index >= len(c.Args) || !x.wrapped(c.In, c.Args[v.Index], depth+1)
		})
	case effects.Field, effects.Global: // may hold any result of Wrap for the same functions
		held := x.program.Registered(&link.Site{Site: &effects.Site{Roles: map[catalog.Role]effects.Value{catalog.Func: v}}, In: f})
		return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool {
			return slices.ContainsFunc(x.program.Registered(wrap), func(h *link.Func) bool { return slices.Contains(held, h) })
		})
	}
	return slices.ContainsFunc(v.Parts, func(part effects.Value) bool { return x.wrapped(f, part, depth+1) })
}

// adapts reports whether a function serves a request through the middleware itself, as the
// middleware for a framework does.
func (x *Index) adapts(f *link.Func) bool {
	return f != nil && slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return Note(s, note.Role) == note.RoleWrap })
}

// Reaches returns a site with a role in a function or in one that it calls, or nil.
func (x *Index) Reaches(f *link.Func, role string) *link.Site {
	return x.reachesAvoiding(f, role, nil)
}

// reachesAvoiding is Reaches without the paths through some functions.
func (x *Index) reachesAvoiding(f *link.Func, role string, avoided map[*link.Func]bool) *link.Site {
	seen := map[*link.Func]bool{f: true}
	for queue := []*link.Func{f}; len(queue) > 0 && len(x.sites[role]) > 0; queue = queue[1:] {
		for _, s := range queue[0].Sites {
			if Note(s, note.Role) == role {
				return s
			}
			for _, t := range s.Targets {
				if !seen[t.Func] && !avoided[t.Func] {
					seen[t.Func], queue = true, append(queue, t.Func)
				}
			}
		}
	}
	return nil
}
