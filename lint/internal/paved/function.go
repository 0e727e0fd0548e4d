package paved

import (
	"cmp"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file resolves a handler to its functions.

// takesHandler reports whether the catalogue names an argument of a site as its handler, which handlerOf returns.
func takesHandler(s *link.Site) bool {
	_, ok := s.Roles[catalog.Func]
	return ok
}

func handlerOf(s *link.Site) trace.Operand { return operand(s, s.Roles[catalog.Func]) }

// functions returns the functions that a handler may be. It looks through parameters, wrappers and ServeHTTP.
// The argument depth counts the steps that the search has taken so far.
func (x *Index) functions(handler trace.Operand, depth int) []*link.Func {
	found := handler.Functions(x.program)
	if len(found) > 0 || depth > maxDepth {
		return found
	}
	var sources []trace.Operand
	switch call := x.funcs.Producer(handler); {
	case call != nil && hasRole(call, note.RoleWrap): // keys.Wrap(h)
		sources = []trace.Operand{handlerOf(call)}
	case call != nil: // any other call is taken for a wrapper, as in logged(h)
		sources = trace.Operands(call.In, call.Args...)
	case isOwnParam(handler): // the handler is what the callers pass
		for _, caller := range handler.In.Callers {
			if handler.Index < len(caller.Args) {
				sources = append(sources, operand(caller, caller.Args[handler.Index]))
			}
		}
	case x.serveHTTP(handler) != nil:
		return []*link.Func{x.serveHTTP(handler)}
	default: // the value may be made of handlers
		sources = trace.Operands(handler.In, handler.Parts...)
	}
	for _, source := range sources {
		found = append(found, x.functions(source, depth+1)...)
	}
	return found
}

// serveHTTP returns the method ServeHTTP of a value of the repository's type, or nil.
func (x *Index) serveHTTP(o trace.Operand) *link.Func {
	return cmp.Or(x.funcs["(*"+o.Type+").ServeHTTP"], x.funcs["("+o.Type+").ServeHTTP"])
}

// isOwnParam reports whether an operand is a parameter of its own function, and not captured from an enclosing one.
func isOwnParam(o trace.Operand) bool { return o.Kind == effects.Param && o.Of == "" }
