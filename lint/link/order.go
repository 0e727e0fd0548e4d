package link

import "slices"

// calleesFirst returns the strongly connected components of the call graph, each after
// the components that it calls. A component is a group of mutually recursive functions.
func calleesFirst(graph *callGraph) [][]*Func {
	t := tarjan{graph: graph, visits: map[*Func]*tarjanVisit{}}
	for _, f := range graph.funcs {
		if t.visits[f] == nil {
			t.search(f)
		}
	}
	for i, component := range t.components {
		for _, f := range component {
			f.component = i
		}
		slices.SortFunc(component, compareFuncs)
	}
	return t.components
}

// tarjan runs Tarjan's algorithm. It uses no recursion, because call chains may be long.
type tarjan struct {
	graph      *callGraph
	visits     map[*Func]*tarjanVisit
	stack      []*Func // the visited functions that have no component yet
	components [][]*Func
}

// A tarjanVisit is the state of one function in the search.
type tarjanVisit struct {
	index      int // in the order of the search
	lowLink    int // the lowest index on the stack that the function reaches
	onStack    bool
	successors []*Func // not yet followed
}

// search does a depth-first search from a function.
func (t *tarjan) search(root *Func) {
	t.enter(root)
	path := []*Func{root}
	for len(path) > 0 {
		f := path[len(path)-1]
		visit := t.visits[f]
		if len(visit.successors) > 0 {
			next := visit.successors[0]
			visit.successors = visit.successors[1:]
			if earlier := t.visits[next]; earlier == nil {
				t.enter(next)
				path = append(path, next)
			} else if earlier.onStack {
				visit.lowLink = min(visit.lowLink, earlier.index)
			}
			continue
		}
		path = path[:len(path)-1]
		if len(path) > 0 {
			parent := t.visits[path[len(path)-1]]
			parent.lowLink = min(parent.lowLink, visit.lowLink)
		}
		if visit.lowLink == visit.index {
			t.popComponent(f)
		}
	}
}

func (t *tarjan) enter(f *Func) {
	index := len(t.visits)
	t.visits[f] = &tarjanVisit{index: index, lowLink: index, onStack: true, successors: t.successors(f)}
	t.stack = append(t.stack, f)
}

// popComponent moves the stack's functions, down to root, into a new component.
func (t *tarjan) popComponent(root *Func) {
	var component []*Func
	for {
		f := t.stack[len(t.stack)-1]
		t.stack = t.stack[:len(t.stack)-1]
		t.visits[f].onStack = false
		component = append(component, f)
		if f == root {
			break
		}
	}
	t.components = append(t.components, component)
}

// successors returns the functions that a function may call, run indirectly, or pass as arguments.
func (t *tarjan) successors(f *Func) []*Func {
	var funcs []*Func
	for _, s := range f.Sites {
		for _, target := range slices.Concat(s.Targets, s.candidates) {
			funcs = append(funcs, target.Func)
		}
		funcs = append(funcs, s.indirect.funcs()...)
		for _, arg := range s.Args {
			funcs = append(funcs, t.graph.funcsOf(arg, f)...)
		}
	}
	return funcs
}
