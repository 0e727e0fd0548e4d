package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/cover"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// maxDepth bounds the calls that a handler or a router is followed through.
const maxDepth = 6

type set map[*link.Func]bool

// any reports whether the set holds one of the functions.
func (s set) any(funcs []*link.Func) bool {
	return slices.ContainsFunc(funcs, func(f *link.Func) bool { return s[f] })
}

// spread adds the functions that the edges lead to.
func (s set) spread(edges map[*link.Func][]*link.Func) {
	var queue []*link.Func
	for f := range s {
		queue = append(queue, f)
	}
	for ; len(queue) > 0; queue = queue[1:] {
		for _, next := range edges[queue[0]] {
			if !s[next] {
				s[next], queue = true, append(queue, next)
			}
		}
	}
}

// An Index tells which routes of a program read the idempotency key of their request.
type Index struct {
	program *link.Program
	library *paved.Index
	funcs   map[string]*link.Func // by key

	// A function is in a set for what it does itself, in its literals or in its callees.
	reads    set
	mayRead  set // deals with keys, or reads a header whose name is not known
	escapes  set // gives the request to code that is not followed
	forwards set // passes the request to another handler
	routing  set // registers routes

	wrappers   set                     // pass the request on to a parameter, themselves or in a literal
	groups     map[string][]*link.Site // by the key of a function: the sites that give it a router
	proofs     cover.Proofs
	middleware []middleware
	loose      bool // some middleware reads a key, and its routes are not known
}

// New indexes a program. Safe tells the routes whose methods need no key.
func New(p *link.Program, safe func(*link.Site) bool) *Index {
	x := &Index{program: p, library: paved.New(p), funcs: map[string]*link.Func{}, groups: map[string][]*link.Site{},
		reads: set{}, mayRead: set{}, escapes: set{}, forwards: set{}, routing: set{}, wrappers: set{}}
	for _, f := range p.Funcs {
		x.funcs[f.Key] = f
	}
	callers, callees, outers := map[*link.Func][]*link.Func{}, map[*link.Func][]*link.Func{}, map[*link.Func][]*link.Func{}
	connect := func(from, to *link.Func) {
		callees[from], callers[to] = append(callees[from], to), append(callers[to], from)
	}
	for _, f := range p.Funcs {
		if outer := x.funcs[f.Outer]; outer != nil {
			connect(outer, f)
			outers[f] = []*link.Func{outer}
		}
		for _, s := range f.Sites {
			for _, t := range s.Targets {
				if !dispatches(s) {
					connect(f, t.Func)
				}
			}
			if v := s.Roles[catalog.Func]; s.Site.Has(catalog.Group) && v.Kind == effects.FuncRef {
				x.groups[v.Text] = append(x.groups[v.Text], s)
			}
		}
		x.classify(f)
	}
	for _, s := range []set{x.reads, x.mayRead, x.escapes, x.forwards, x.routing} {
		s.spread(callers)
	}
	x.wrappers.spread(outers)
	x.proofs = cover.Prove(p, cover.Facts{Reads: x.readsItself, MayRead: func(f *link.Func) bool { return x.reads[f] || x.mayRead[f] },
		Changes: func(s *link.Site) bool { return Lasting(s) != nil }, Safe: safe})
	placed := x.findMiddleware()
	placed.spread(callees)
	x.loose = slices.ContainsFunc(p.Funcs, func(f *link.Func) bool {
		return !placed[f] && (f.Request.KeyLibrary || x.reads[f] && (f.Request.Delegates || f.Request.Escapes))
	})
	return x
}

// dispatches reports whether a site calls a handler that differs by route. Its targets are those of all routes.
func dispatches(s *link.Site) bool {
	return strings.HasPrefix(s.Method, "ServeHTTP(") || s.Called.Kind == effects.Param || s.Called.Kind == effects.Recv
}

// classify puts a function into the sets for what it does itself.
func (x *Index) classify(f *link.Func) {
	add := func(s set, member bool) {
		if member {
			s[f] = true
		}
	}
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.Kind != catalog.ReadKey || e.Next != nil && x.program.Role(e.Next, catalog.Key).Kind != effects.Param {
				continue // no read, or one that a callee names
			}
			name := x.program.Role(e, catalog.Key)
			constant := name.Kind == effects.Const && len(name.Parts) == 0
			add(x.reads, constant && note.IsKeyHeader(name.Text))
			add(x.mayRead, !constant && (name.Kind != effects.Param || name.Of != "")) // a caller names a parameter
		}
	}
	add(x.reads, f.Request.BindsKey)
	add(x.mayRead, f.Request.KeyLibrary || f.Request.IndexesKey)
	add(x.escapes, f.Request.Escapes || slices.Contains(x.program.Skipped, f.Key))
	add(x.forwards, f.Request.Delegates || slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return strings.HasPrefix(s.Method, "ServeHTTP(") }))
	add(x.routing, f.Has(catalog.Route))
	add(x.wrappers, f.Request.Delegates)
}

// Route returns the handler of the site that registers it, and what becomes of the key in requests
// with the methods. Only a proof makes a middleware count; the values of sites tell whether one may.
func (x *Index) Route(s *link.Site, methods []string) (r codefacts.Route) {
	var all, handlers []*link.Func // handlers are those of the last argument that has any
	last := false                  // that argument is the last of all, and none before it changes state
	for i, arg := range s.Args {
		funcs := x.functions(s.In, arg, 0)
		all = append(all, funcs...)
		if funcs = slices.DeleteFunc(funcs, func(f *link.Func) bool { return x.wrappers[f] }); len(funcs) > 0 {
			handlers, last = funcs, i == len(s.Args)-1 && !slices.ContainsFunc(handlers, changesState)
		}
	}
	for _, h := range handlers {
		if changes := changesState(h); changes || !r.Changes {
			r.Handler, r.HandlerAt, r.Changes = h.Subject(), h.Pos, changes
		}
	}
	keyed := last && !x.forwards.any(handlers) && !slices.ContainsFunc(handlers, func(h *link.Func) bool { return !x.readsItself(h) })
	proof, wraps := x.proofs.Of(s, methods), x.library.Wraps(s)
	// The transaction of pavedroad's middleware comes from no other reader of the key.
	unwrapped := !wraps && x.library.Used(s) && slices.ContainsFunc(handlers, x.needsWrap)
	switch {
	case unwrapped && !x.library.PassesWrap(s):
		r.Key = codefacts.IgnoresKey
	case proof == cover.ByMiddleware || !unwrapped && (proof == cover.ByHandler || keyed):
		r.Key, r.Guarded = codefacts.ReadsKey, proof == cover.ByMiddleware
	case proof == cover.Doubtful:
		r.Key, r.Guarded = codefacts.MayReadKey, true
	case wraps || unwrapped || x.mayCover(s) || x.loose || len(handlers) == 0 || x.escapes.any(handlers) || x.mayUse(all):
		r.Key, r.TooLarge = codefacts.MayReadKey, x.proofs == nil
	default:
		r.Key = codefacts.IgnoresKey
	}
	return r
}

// readsItself reports whether a handler reads the key, or is given it in a parameter.
func (x *Index) readsItself(h *link.Func) bool { return x.reads[h] || x.program.CarriesKey(h) }

// mayUse reports whether one of the functions may do something with a key.
func (x *Index) mayUse(funcs []*link.Func) bool {
	return slices.ContainsFunc(funcs, func(f *link.Func) bool {
		return x.readsItself(f) || x.mayRead[f] || About(f) || !x.wrappers[f] && Handles(x.program, f)
	})
}

// needsWrap reports whether a handler uses the transaction of pavedroad's middleware.
func (x *Index) needsWrap(h *link.Func) bool { return x.library.Reaches(h, note.RoleTx) != nil }

func changesState(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return Lasting(s) != nil })
}

// functions returns the handlers and wrappers that a value of f is made of.
func (x *Index) functions(f *link.Func, v effects.Value, depth int) []*link.Func {
	if f = x.owner(f, v); depth > maxDepth || f == nil {
		return nil
	}
	v.Of = ""
	funcs := x.program.Registered(&link.Site{Site: &effects.Site{Roles: map[catalog.Role]effects.Value{catalog.Func: v}}, In: f})
	for _, method := range []string{"(*" + v.Type + ").ServeHTTP", "(" + v.Type + ").ServeHTTP"} {
		if h := x.funcs[method]; h != nil {
			funcs = append(funcs, h)
		}
	}
	add := func(in *link.Func, values []effects.Value) {
		for _, part := range values {
			for _, g := range x.functions(in, part, depth+1) {
				if !slices.Contains(funcs, g) {
					funcs = append(funcs, g)
				}
			}
		}
	}
	add(f, v.Parts)
	if made := x.producer(f, v); made != nil {
		for _, t := range made.Targets {
			add(t.Func, t.Returns)
		}
		add(f, made.Args)
	}
	return slices.DeleteFunc(funcs, func(g *link.Func) bool { return g.Library })
}

// owner returns the function whose parameter or site a value of f is, or nil.
func (x *Index) owner(f *link.Func, v effects.Value) *link.Func {
	if v.Of != "" {
		return x.funcs[v.Of]
	}
	return f
}

// producer returns the site whose result a value of f is, or nil.
func (x *Index) producer(f *link.Func, v effects.Value) *link.Site {
	if f = x.owner(f, v); v.Kind != effects.Result || f == nil || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}
