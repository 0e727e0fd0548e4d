package keys

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A router identifies a value that routes are registered with.
type router struct {
	kind  effects.Kind
	owner string // the key of the function whose parameter or site the value is
	index int    // the index of that parameter or site
	text  string // the name of any other value, such as a field or a package variable
}

// A routerSearch finds the routers that an operand may be.
type routerSearch struct {
	*Index
	withParents    bool // the search goes on from a subrouter (a group) to its parent
	skipsFactories bool // the search does not enter a function with several callers, since each caller gets its own router
}

func (s routerSearch) find(start trace.Operand) (found []router) {
	const maxStepsBack = maxDepth + 1
	for o := range trace.Expand(start, maxStepsBack, s.sources) {
		if r, ok := s.identify(o); ok {
			found = append(found, r)
		}
	}
	return found
}

// identify returns the router that an operand is, if it can be told from others.
func (s routerSearch) identify(o trace.Operand) (router, bool) {
	owner := s.funcs.Owner(o)
	if owner == nil {
		return router{}, false
	}
	switch o.Kind {
	case effects.Unknown, effects.Const:
		return router{}, false
	case effects.Param, effects.Result, effects.Recv:
		return router{kind: o.Kind, owner: owner.Key, index: o.Index}, true
	}
	return router{kind: o.Kind, text: o.Text}, true
}

// sources takes one step back from a router.
func (s routerSearch) sources(o trace.Operand) []trace.Operand {
	owner, call := s.funcs.Owner(o), s.funcs.Producer(o)
	switch {
	case owner == nil:
		return nil
	case call != nil:
		return s.sourcesOfResult(owner, call)
	case o.Kind == effects.Param:
		return s.sourcesOfParam(owner, o.Index)
	case o.Kind == effects.Unknown: // the value may still be made of known parts
		return trace.Operands(owner, o.Parts...)
	}
	return nil
}

// sourcesOfResult returns the receiver of a library's method. For the repository's function, it returns
// the results and, if the function is a wrapper, the arguments.
func (s routerSearch) sourcesOfResult(in *link.Func, call *link.Site) (sources []trace.Operand) {
	if inCatalogue := len(call.Site.Effects) > 0; inCatalogue {
		// A group is a router of its own, and the receiver is only its parent.
		if call.Site.Has(catalog.Group) && !s.withParents {
			return nil
		}
		return trace.Operands(in, call.Recv)
	}
	for _, callee := range call.Targets {
		isSkippedFactory := s.skipsFactories && len(callee.Callers) > 1
		if !isSkippedFactory {
			sources = append(sources, trace.Operands(callee.Func, callee.Returns...)...)
		}
		if s.wrappers[callee.Func] {
			sources = append(sources, trace.Operands(in, call.Args...)...)
		}
	}
	return sources
}

// sourcesOfParam returns the arguments for a parameter. In parent.Group(func(r Router) {…}), the parent of r counts as well.
func (s routerSearch) sourcesOfParam(f *link.Func, index int) (sources []trace.Operand) {
	for _, call := range f.Callers {
		// A call of Group counts as a caller of its callback, but does not pass its own arguments on to the callback.
		if index < len(call.Args) && !call.Site.Has(catalog.Group) {
			sources = append(sources, trace.Operand{Value: call.Args[index], In: call.In})
		}
	}
	if s.withParents {
		for _, group := range s.groups[f.Key] {
			sources = append(sources, trace.Operand{Value: group.Recv, In: group.In})
		}
	}
	return sources
}
