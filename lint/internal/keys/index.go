package keys

import (
	"slices"
	"sync"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/cover"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file classifies the functions of a program by their use of the key of an incoming request.
// route.go uses these classes to judge each route.

// An Index tells which routes of a program read the idempotency key of their request.
type Index struct {
	program *link.Program
	library *paved.Index
	funcs   trace.Funcs

	// A function is in one of these sets for its own code, or for that of its literals or callees.
	reads    funcSet // reads the key
	mayRead  funcSet // deals with keys, or reads a header whose name is not known
	escapes  funcSet // gives the request to code that is not followed
	forwards funcSet // passes the request to another handler
	routing  funcSet // registers routes

	wrappers   funcSet                 // the functions that call a handler which they are given, or contain a literal that does
	groups     map[string][]*link.Site // maps a function's key to the calls, such as router.Group(f), that give it a router
	proofs     func() cover.Proofs     // tells which routes surely read the key; nil if the program is too large
	middleware []middleware            // the middleware that may deal with keys

	hasUnattachedMiddleware bool // some middleware reads a key, and its routes are not known
}

// New indexes a program. The function safe reports whether the route of a site needs no key, as with GET.
func New(p *link.Program, safe func(*link.Site) bool) *Index {
	x := &Index{
		program: p, library: paved.New(p), funcs: trace.Funcs{}, groups: paved.Groups(p),
		reads: funcSet{}, mayRead: funcSet{}, escapes: funcSet{}, forwards: funcSet{}, routing: funcSet{}, wrappers: funcSet{},
	}
	for _, f := range p.Funcs {
		x.funcs[f.Key] = f
		x.classify(f)
	}
	graph := x.callGraph()
	for _, s := range []funcSet{x.reads, x.mayRead, x.escapes, x.forwards, x.routing} {
		s.addReachable(graph.callers)
	}
	x.wrappers.addReachable(graph.enclosing)

	x.proofs = sync.OnceValue(func() cover.Proofs {
		return cover.Prove(p, cover.Facts{
			Reads:   x.readsItself,
			MayRead: func(f *link.Func) bool { return x.reads[f] || x.mayRead[f] },
			Changes: hasLasting,
			Safe:    safe,
		})
	})
	attached := x.findMiddleware()
	attached.addReachable(graph.callees)
	x.hasUnattachedMiddleware = slices.ContainsFunc(p.Funcs, func(f *link.Func) bool {
		return !attached[f] && x.mayBeKeyMiddleware(f)
	})
	return x
}

// classify adds a function to the sets that its own code qualifies it for. New adds its callers afterwards.
func (x *Index) classify(f *link.Func) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.Kind == catalog.ReadKey {
				x.classifyRead(f, e)
			}
		}
	}
	x.reads.addIf(f, f.Request.BindsKey)
	x.mayRead.addIf(f, f.Request.KeyLibrary || f.Request.IndexesKey)
	x.escapes.addIf(f, f.Request.Escapes || slices.Contains(x.program.Skipped, f.Key))
	x.forwards.addIf(f, f.Request.Delegates || slices.ContainsFunc(f.Sites, callsServeHTTP))
	x.routing.addIf(f, f.Has(catalog.Route))
	x.wrappers.addIf(f, f.Request.Delegates)
}

// classifyRead records the read of a header for the function that supplies the header's name.
// In readHeader(r, "Idempotency-Key"), that is the caller and not readHeader.
func (x *Index) classifyRead(f *link.Func, read *link.Effect) {
	inCallee := read.Next // the same read as an effect of the callee; nil if f calls the library itself
	namedByCallee := inCallee != nil && x.program.Role(inCallee, catalog.Key).Kind != effects.Param
	if namedByCallee {
		return
	}
	name := x.program.Role(read, catalog.Key)
	isConstant := name.Kind == effects.Const && len(name.Parts) == 0 // a constant with parts may vary, as prefix + "-Key" does
	isCaptured := name.Of != ""                                      // the name belongs to an enclosing function
	namedByCaller := name.Kind == effects.Param && !isCaptured
	x.reads.addIf(f, isConstant && note.IsKeyHeader(name.Text))
	x.mayRead.addIf(f, !isConstant && !namedByCaller)
}

// mayBeKeyMiddleware reports whether a function uses a library for keys, or reads the key and passes the request on.
func (x *Index) mayBeKeyMiddleware(f *link.Func) bool {
	if f.Request.KeyLibrary {
		return true
	}
	return x.reads[f] && (f.Request.Delegates || f.Request.Escapes)
}

// readsItself reports whether a handler reads the key, or is given it in a parameter.
func (x *Index) readsItself(h *link.Func) bool { return x.reads[h] || x.program.CarriesKey(h) }

// mayUse reports whether one of the functions may do something with a key.
func (x *Index) mayUse(funcs []*link.Func) bool {
	return slices.ContainsFunc(funcs, func(f *link.Func) bool {
		if x.readsItself(f) || x.mayRead[f] || About(f) {
			return true
		}
		return !x.wrappers[f] && Handles(x.program, f) // a wrapper has the effects of all handlers
	})
}
