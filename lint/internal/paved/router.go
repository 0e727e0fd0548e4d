package paved

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds the routers that a value may be, by following the value back through calls and parameters.
// A route is behind the middleware if its set of routers overlaps with the set that the middleware wraps:
//
//	mux := http.NewServeMux()
//	addRoutes(mux) // the parameter of addRoutes is the same router
//	serve(keys.Wrap(mux))

// A router identifies a value that routes may be registered with.
type router struct {
	kind  effects.Kind
	text  string // a place, a field, or the key of the function whose parameter or site the value is
	index int    // the index of the parameter or site
}

// A routerSet holds the routers that a value may be or hold.
type routerSet struct {
	found      map[router]Cover // how surely the value is each router; only Maybe if a function with several callers makes it
	incomplete bool             // the value may also be a router of unknown origin
}

func newRouterSet() *routerSet { return &routerSet{found: map[router]Cover{}} }

// overlap tells how surely two sets have a router in common.
func (a *routerSet) overlap(b *routerSet) (cover Cover) {
	for r, certainty := range a.found {
		cover = max(cover, min(certainty, b.found[r]))
	}
	return cover
}

// routersOf returns the routers that a route is registered with, and the routers that they are groups of.
func (x *Index) routersOf(route *link.Site) *routerSet {
	if set := x.routeRouters[route]; set != nil {
		return set
	}
	on := route.Recv
	if strings.HasPrefix(route.Func, "net/http.Handle") { // http.Handle and http.HandleFunc have no receiver
		on = effects.Value{Kind: effects.Global, Text: "net/http.DefaultServeMux"}
	}
	set := newRouterSet()
	routerSearch{Index: x, set: set, withParents: true}.visit(operand(route, on), Surely, 0)
	x.routeRouters[route] = set
	return set
}

// maxRouterSteps bounds the steps of a routerSearch, which counts the parts of a value as well as calls.
const maxRouterSteps = 2 * maxDepth

// A routerSearch adds the routers that an operand comes from to a set.
// Its methods get a copy of the struct, and all copies add to the same set.
type routerSearch struct {
	*Index
	set *routerSet

	// withParents selects one of two questions:
	//   - If it is set: which routers is this router, or is it a group of? The search goes on from
	//     a group to its parent, and the set is incomplete if the router's origin is not known.
	//   - Otherwise: which routers does this handler hold? The search stops at a group, but enters
	//     the arguments of a wrapper, such as mux in logged(mux).
	withParents bool
}

// visit adds the routers that an operand may be to the set. The certainty says how surely the operand is the value
// at which the search began, and depth counts the steps from that value.
func (s routerSearch) visit(o trace.Operand, certainty Cover, depth int) {
	// A captured value is looked up in the enclosing function that owns it.
	o.In, o.Of = s.funcs.Owner(o), ""
	if o.In == nil || depth > maxRouterSteps {
		s.set.incomplete = true
		return
	}
	switch o.Kind {
	case effects.Const, effects.FuncRef: // neither is a router
		return
	case effects.Unknown:
		hasUnknownOrigin := len(o.Parts) == 0
		s.incompleteIf(hasUnknownOrigin && s.withParents)
		s.visitAll(o.In, o.Parts, certainty, depth)
	case effects.Local:
		s.visitLocal(o, certainty, depth)
	default:
		s.visitNamed(o, certainty, depth)
	}
}

// visitAll visits values of a function, one step deeper than depth.
func (s routerSearch) visitAll(in *link.Func, values []effects.Value, certainty Cover, depth int) {
	for _, o := range trace.Operands(in, values...) {
		s.visit(o, certainty, depth+1)
	}
}

func (s routerSearch) incompleteIf(unknown bool) { s.set.incomplete = s.set.incomplete || unknown }

// visitLocal visits a variable, an element, a literal, or the result of a library's constructor.
func (s routerSearch) visitLocal(o trace.Operand, certainty Cover, depth int) {
	r := router{o.Kind, o.Text, o.Index}
	fromConstructor := strings.Contains(o.Text, "/") // only that text names a package
	if !fromConstructor {
		r.text = packageOf(o.In) + "/" + o.Text // tells equal texts of different packages apart
		s.incompleteIf(len(o.Parts) == 0)
		s.visitAll(o.In, o.Parts, certainty, depth)
	}
	if naming.HasPlace(o.Text) { // only a source position tells one local value from another
		s.set.found[r] = max(s.set.found[r], certainty)
	}
}

// visitNamed visits a parameter, a receiver, a result, a field or a package variable.
func (s routerSearch) visitNamed(o trace.Operand, certainty Cover, depth int) {
	r := router{o.Kind, o.Text, o.Index}
	if o.Kind == effects.Param || o.Kind == effects.Result || o.Kind == effects.Recv {
		r.text = o.In.Key
	}
	if alreadyVisited := s.set.found[r] >= certainty; alreadyVisited {
		return
	}
	s.set.found[r] = certainty
	switch call := s.funcs.Producer(o); {
	case call != nil && isRouterMethod(call):
		// The result of such a method stands for its receiver. Only a group is a router of its own.
		if s.withParents || !call.Site.Has(catalog.Group) {
			s.visit(operand(call, call.Recv), certainty, depth+1)
		}
	case call != nil:
		s.visitCall(call, certainty, depth)
	case o.Kind == effects.Param:
		s.visitArguments(o, certainty, depth)
	default: // the search does not follow a receiver, a field or a package variable
		s.set.incomplete = true
	}
}

func isRouterMethod(call *link.Site) bool {
	return call.Site.Has(catalog.Group) || call.Site.Has(catalog.Route) || call.Site.Has(catalog.Middleware)
}

// visitCall visits the results of the callees and, if the call may wrap a handler, its arguments.
func (s routerSearch) visitCall(call *link.Site, certainty Cover, depth int) {
	for _, callee := range call.Targets {
		ofResult := certainty
		if isFactory := len(callee.Callers) > 1; isFactory { // each caller may get a router of its own
			ofResult = Maybe
		}
		s.visitAll(callee.Func, callee.Returns, ofResult, depth)
	}
	isUnknown := len(call.Targets) == 0
	wraps := isUnknown || slices.ContainsFunc(call.Targets, mayWrapHandler)
	if wraps && !s.withParents {
		s.visitAll(call.In, call.Args, certainty, depth)
	}
	callsPavedroad := Note(call, note.Role) != "" // the catalogue describes such a call, so it hides no router
	s.incompleteIf(isUnknown && !callsPavedroad)
}

// mayWrapHandler reports whether a callee takes an http.Handler, or is a library's function, which is assumed to.
func mayWrapHandler(callee link.Target) bool {
	return callee.Library || slices.ContainsFunc(callee.Params, func(p effects.Parameter) bool { return p.Type == "net/http.Handler" })
}

// visitArguments visits the arguments for a parameter, and the parent of a parameter that is a group.
func (s routerSearch) visitArguments(param trace.Operand, certainty Cover, depth int) {
	callers, groups := param.In.Callers, s.groups[param.In.Key]
	for _, call := range callers {
		// A call of Group counts as a caller of its callback, but does not pass its own arguments on to the callback.
		if param.Index < len(call.Args) && !call.Site.Has(catalog.Group) {
			s.visit(operand(call, call.Args[param.Index]), certainty, depth+1)
		}
	}
	if !s.withParents {
		return
	}
	for _, group := range groups {
		s.visit(operand(group, group.Recv), certainty, depth+1)
	}
	s.incompleteIf(len(callers) == 0 && len(groups) == 0)
}
