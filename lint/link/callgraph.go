package link

import (
	"slices"
	"strings"
)

// A callGraph holds a node for each function of the repository, and for each function
// and generic instance that these reach. The edges are the targets of the sites.
type callGraph struct {
	decls declarations
	slots slotGraph

	funcs   []*Func           // sorted, including the functions of dependencies
	callers map[*Func][]*Site // the sites that may run each function, before narrow.go removes targets
	skipped []string          // the keys of the functions that exceeded a limit

	nodes           map[string]*Func              // by instanceID
	unresolved      []*Func                       // the nodes whose sites have no targets yet
	implementations map[methodID][]implementation // caches the implementations of each interface method
	sealed          bool                          // no more nodes are created, because the functions are already ordered for propagation
}

// Limits of generic instances. Beyond them, a function is analysed without type arguments and counts as skipped.
const (
	maxNodes      = 400_000
	maxInstanceID = 2_000 // bytes
)

func newCallGraph(decls declarations) callGraph {
	return callGraph{
		decls:           decls,
		slots:           newSlotGraph(&decls),
		callers:         map[*Func][]*Site{},
		skipped:         slices.Clone(decls.skipped),
		nodes:           map[string]*Func{},
		implementations: map[methodID][]implementation{},
	}
}

// build creates the nodes and edges. It starts from the repository's functions that are not
// generic, and then adds the generic functions that have no caller. It calls node only
// to create each node, which resolveNodes then takes from g.unresolved.
func (g *callGraph) build() {
	roots := slices.DeleteFunc(sortedKeys(g.decls.funcs), func(key string) bool {
		f := g.decls.funcs[key]
		isStub := f.Library // the summary stands for an entry of the catalogue
		return isStub || f.Dependency
	})
	for _, key := range roots {
		if isGeneric := g.decls.funcs[key].Generic > 0; !isGeneric {
			g.node(key, nil)
		}
	}
	g.resolveNodes()

	hasNode := map[string]bool{}
	for _, f := range g.nodes {
		hasNode[f.Key] = true
	}
	for _, key := range roots {
		if !hasNode[key] {
			g.node(key, nil)
		}
	}
	g.resolveNodes()

	for _, id := range sortedKeys(g.nodes) {
		g.funcs = append(g.funcs, g.nodes[id])
	}
	for s := range g.sites {
		for _, t := range s.Targets {
			g.callers[t.Func] = append(g.callers[t.Func], s)
		}
	}
}

// sites iterates over the sites of all functions.
func (g *callGraph) sites(yield func(*Site) bool) {
	for _, f := range g.funcs {
		for _, s := range f.Sites {
			if !yield(s) {
				return
			}
		}
	}
}

// node returns the instance of a function for some type arguments, and creates it if it is new.
// It returns nil if the function has no summary, or if the instance is new and the graph is sealed.
func (g *callGraph) node(key string, args []string) *Func {
	summary := g.decls.funcs[key]
	if summary == nil {
		return nil
	}
	typeParams := summary.Generic
	if typeParams == 0 {
		args = nil
	}
	args = args[:min(len(args), typeParams)]
	id := instanceID(key, args)
	if f, ok := g.nodes[id]; ok {
		return f
	}
	if g.sealed {
		return nil
	}
	exceedsLimit := len(g.nodes) >= maxNodes || len(id) > maxInstanceID
	if len(args) > 0 && exceedsLimit {
		g.skipped = append(g.skipped, key)
		return g.node(key, nil)
	}
	f := &Func{Func: summary, Args: args}
	g.nodes[id] = f
	g.unresolved = append(g.unresolved, f)
	return f
}

// enclosing returns the instance of the function with the key that contains a closure, or nil.
func (g *callGraph) enclosing(key string, closure *Func) *Func {
	return g.nodes[instanceID(key, closure.Args)]
}

// instanceID identifies a function with its type arguments: key[A,B].
func instanceID(key string, args []string) string {
	if len(args) == 0 {
		return key
	}
	return key + "[" + strings.Join(args, ",") + "]"
}

// resolveNodes resolves the sites of new nodes, which creates further nodes, until none is left.
func (g *callGraph) resolveNodes() {
	for len(g.unresolved) > 0 {
		last := len(g.unresolved) - 1
		f := g.unresolved[last]
		g.unresolved = g.unresolved[:last]
		g.resolveSites(f)
	}
}

// resolveSites creates the sites of a node from its summary, and finds their targets.
func (g *callGraph) resolveSites(f *Func) {
	summary := f.Func
	f.Sites = make([]*Site, len(summary.Sites))
	for i := range summary.Sites {
		s := &Site{Site: &summary.Sites[i], In: f, Index: i}
		f.Sites[i] = s
		s.Targets = append(g.targets(s), gormHooks(g, s)...)
		s.indirect = resolveIndirect(g, s)
		for _, arg := range s.Args {
			g.funcsOf(arg, f) // only to create the nodes of possible callbacks, before the graph is sealed
		}
	}
}
