package paved

import (
	"cmp"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Handler is a function that the library calls with a request or an event.
type Handler struct {
	*link.Func            // nil if it is not found
	Given      *link.Site // where the library or a router gets it; nil for a method that only asks for the transaction
	Inbox      bool
	Deprecated bool // it runs under Wrap
	Doubtful   bool // its router or its methods are not known, so the middleware may not handle its requests
}

// Handlers returns the handlers that are given to the library, those of the keyed routes that it wraps, and
// the functions without a caller that ask for its transaction or run a step, such as the methods of an RPC service.
func (x *Index) Handlers(keyed func(route *link.Site) Cover) (handlers []Handler) {
	seen, deprecated := map[*link.Func]bool{}, false
	add := func(h Handler, funcs ...*link.Func) {
		if len(funcs) == 0 {
			handlers = append(handlers, h)
		}
		for _, h.Func = range funcs {
			if !seen[h.Func] {
				seen[h.Func], handlers = true, append(handlers, h)
			}
		}
	}
	for _, s := range x.sites[note.RoleNew] {
		if v, ok := s.Roles[catalog.Func]; ok {
			add(Handler{Given: s, Inbox: true}, x.functions(s.In, v, 0)...)
		}
	}
	inboxes := len(handlers)
	for _, s := range x.sites[note.RoleWrap] {
		h := Handler{Given: s, Deprecated: Note(s, note.Deprecated) != ""}
		deprecated = deprecated || h.Deprecated
		v, given := s.Roles[catalog.Func]
		if funcs := x.functions(s.In, v, 0); len(funcs) > 0 || given && !h.Deprecated { // or else a router
			add(h, funcs...)
		}
	}
	var doubtful []*link.Site
	for _, f := range x.program.Funcs {
		for _, s := range f.Sites {
			v, ok := s.Roles[catalog.Func]
			if !ok || f.Library || !s.Site.Has(catalog.Route) || !x.Wraps(s) {
				continue
			}
			if made := x.producer(f, v); made != nil && Note(made, note.Role) == note.RoleWrap && Note(made, note.Deprecated) == "" {
				continue // the call of Handle has the answer
			}
			switch min(x.cover(s), keyed(s)) {
			case Surely:
				add(Handler{Given: s, Deprecated: deprecated}, x.functions(f, v, 0)...)
			case Maybe:
				doubtful = append(doubtful, s)
			}
		}
	}
	for _, s := range doubtful {
		for _, f := range x.functions(s.In, s.Roles[catalog.Func], 0) {
			add(Handler{Given: s, Deprecated: deprecated, Doubtful: x.Reaches(f, note.RoleTx) == nil}, f)
		}
	}
	for _, f := range x.program.Funcs {
		isEntry := len(f.Callers) == 0 && !f.Library
		if isEntry && x.reachesAvoiding(f, note.RoleTx, seen) != nil {
			add(Handler{Deprecated: deprecated}, f)
		}
	}
	if wraps := x.sites[note.RoleWrap]; len(handlers) == inboxes && len(wraps) > 0 {
		add(Handler{Given: wraps[0]})
	}
	return handlers
}

// functions returns what a handler of f may be: through parameters, the library's wrappers and ServeHTTP.
func (x *Index) functions(f *link.Func, v effects.Value, depth int) []*link.Func {
	found := x.program.Registered(&link.Site{Site: &effects.Site{Roles: map[catalog.Role]effects.Value{catalog.Func: v}}, In: f})
	switch made := x.producer(f, v); {
	case len(found) > 0 || depth > maxDepth:
	case made != nil && Note(made, note.Role) == note.RoleWrap:
		return x.functions(made.In, made.Roles[catalog.Func], depth+1)
	case made != nil: // another wrapper
		for _, arg := range made.Args {
			found = append(found, x.functions(made.In, arg, depth+1)...)
		}
	case v.Kind == effects.Param && v.Of == "":
		for _, c := range f.Callers {
			if v.Index < len(c.Args) {
				found = append(found, x.functions(c.In, c.Args[v.Index], depth+1)...)
			}
		}
	case x.server(v) != nil:
		return []*link.Func{x.server(v)}
	default:
		for _, part := range v.Parts {
			found = append(found, x.functions(f, part, depth+1)...)
		}
	}
	return found
}

// server returns the method ServeHTTP of a value of the repository's type, or nil.
func (x *Index) server(v effects.Value) *link.Func {
	return cmp.Or(x.funcs["(*"+v.Type+").ServeHTTP"], x.funcs["("+v.Type+").ServeHTTP"])
}
