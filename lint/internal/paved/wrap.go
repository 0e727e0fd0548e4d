package paved

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file decides whether the library's middleware stands before a route.

// A Cover is a degree of certainty, mostly that the middleware handles the requests of a route.
type Cover int

// The covers, in ascending strength.
const (
	Never Cover = iota
	Maybe
	Surely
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
			cover = max(cover, s.covers(route, x.routersOf(route)))
		}
	}
	return cover
}

// Takes reports whether an argument of a site may be Wrap, or a handler that went through Wrap.
//
//	router.Use(keys.Wrap)
//	mux.Handle("POST /orders", logged(keys.Wrap(h)))
func (x *Index) Takes(s *link.Site) bool {
	return len(x.sites[note.RoleWrap]) > 0 && x.anyWrapped(s.In, s.Args, 0)
}

// Used reports whether the middleware is used at all, apart from uses in another main package than the route's.
func (x *Index) Used(route *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool { return !x.inOtherCommand(wrap, route) })
}

// PassesWrap reports whether the command of a route uses Wrap as a value, which may reach any route.
func (x *Index) PassesWrap(route *link.Site) bool {
	return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool {
		isMethodValue := wrap.How == effects.Later // keys.Wrap without a call
		return isMethodValue && !x.inOtherCommand(wrap, route)
	})
}

// anyWrapped reports whether one of a function's values is Wrap, or a handler that went through Wrap.
// The argument depth counts the steps that the search has taken so far.
func (x *Index) anyWrapped(f *link.Func, values []effects.Value, depth int) bool {
	return slices.ContainsFunc(trace.Operands(f, values...), func(o trace.Operand) bool { return x.wrapped(o, depth+1) })
}

// wrapped reports whether an operand is Wrap, or a handler that went through Wrap.
// Beyond maxDepth, an operand counts as not wrapped.
func (x *Index) wrapped(o trace.Operand, depth int) bool {
	if depth > maxDepth {
		return false
	}
	if call := x.funcs.Producer(o); call != nil {
		return x.returnsWrapped(call, depth)
	}
	switch o.Kind {
	case effects.FuncRef:
		funcKey := o.Text
		return x.funcWraps(funcKey, depth)
	case effects.Param:
		return isOwnParam(o) && x.allCallersWrap(o, depth)
	case effects.Field, effects.Global:
		return x.holdsWrappedFunction(o)
	}
	return x.anyWrapped(o.In, o.Parts, depth)
}

// funcWraps reports whether the function with a key is Wrap, returns a wrapped handler, or calls Wrap.
func (x *Index) funcWraps(key string, depth int) bool {
	if note.IsWrap(key) {
		return true
	}
	f := x.funcs[key]
	if f == nil { // the function is not the repository's
		return false
	}
	return x.anyWrapped(f, f.Returns, depth) || callsWrap(f)
}

// returnsWrapped reports whether a call is that of Wrap, calls or is given a wrapped value, or has a callee that returns one.
func (x *Index) returnsWrapped(call *link.Site, depth int) bool {
	switch {
	case hasRole(call, note.RoleWrap): // keys.Wrap(h)
		return true
	case x.wrapped(operand(call, call.Called), depth+1): // wrap(h), after wrap := keys.Wrap
		return true
	case x.anyWrapped(call.In, call.Args, depth): // logged(keys.Wrap(h))
		return true
	}
	return slices.ContainsFunc(call.Targets, func(t link.Target) bool { return x.anyWrapped(t.Func, t.Returns, depth) })
}

// allCallersWrap reports whether a parameter's function has callers, and each passes a wrapped value.
func (x *Index) allCallersWrap(param trace.Operand, depth int) bool {
	for _, call := range param.In.Callers {
		if param.Index >= len(call.Args) || !x.wrapped(operand(call, call.Args[param.Index]), depth+1) {
			return false
		}
	}
	return len(param.In.Callers) > 0
}

// holdsWrappedFunction reports whether a field or variable holds a function that is given to Wrap somewhere.
// It may then hold the result of that call.
func (x *Index) holdsWrappedFunction(o trace.Operand) bool {
	held := o.Functions(x.program)
	return slices.ContainsFunc(x.sites[note.RoleWrap], func(wrap *link.Site) bool {
		return slices.ContainsFunc(x.program.Registered(wrap), func(h *link.Func) bool { return slices.Contains(held, h) })
	})
}

// callsWrap reports whether a function serves a request through the middleware itself, as the
// middleware for a framework does.
func callsWrap(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return hasRole(s, note.RoleWrap) })
}
