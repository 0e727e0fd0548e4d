package keys

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the call graph along which an [Index] propagates the properties of functions.

type edges map[*link.Func][]*link.Func

// A callGraph counts a function literal as a callee of the function around it.
type callGraph struct {
	callers, callees edges
	enclosing        edges // from a literal to the function around it
}

func (x *Index) callGraph() callGraph {
	g := callGraph{callers: edges{}, callees: edges{}, enclosing: edges{}}
	for _, f := range x.program.Funcs {
		if outer := x.funcs[f.Outer]; outer != nil {
			g.connect(outer, f)
			g.enclosing[f] = []*link.Func{outer}
		}
		for _, s := range f.Sites {
			if dispatches(s) {
				continue
			}
			for _, t := range s.Targets {
				g.connect(f, t.Func)
			}
		}
	}
	return g
}

func (g callGraph) connect(caller, callee *link.Func) {
	g.callees[caller] = append(g.callees[caller], callee)
	g.callers[callee] = append(g.callers[callee], caller)
}

// dispatches reports whether a site calls a handler that differs by route. Its targets are the handlers of all routes.
func dispatches(s *link.Site) bool {
	callsGivenFunction := s.Called.Kind == effects.Param || s.Called.Kind == effects.Recv // next(w, r)
	return callsServeHTTP(s) || callsGivenFunction
}

func callsServeHTTP(s *link.Site) bool { return strings.HasPrefix(s.Method, "ServeHTTP(") }

type funcSet map[*link.Func]bool

func (s funcSet) has(f *link.Func) bool { return s[f] }

func (s funcSet) hasAny(funcs []*link.Func) bool { return slices.ContainsFunc(funcs, s.has) }

func (s funcSet) addIf(f *link.Func, member bool) {
	if member {
		s[f] = true
	}
}

// addReachable adds the functions that the edges lead to, directly or indirectly.
func (s funcSet) addReachable(along edges) {
	for queue := slices.Collect(maps.Keys(s)); len(queue) > 0; queue = queue[1:] {
		for _, next := range along[queue[0]] {
			if !s[next] {
				s[next] = true
				queue = append(queue, next)
			}
		}
	}
}

func all(funcs []*link.Func, test func(*link.Func) bool) bool {
	return !slices.ContainsFunc(funcs, func(f *link.Func) bool { return !test(f) })
}
