package link

import (
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
)

// A Program is all packages of a repository, joined.
type Program struct {
	// Funcs are sorted by key, then by type arguments. A generic function appears once for each instance.
	Funcs []*Func
	// Dependencies are the functions of dependencies that Funcs reach. Nothing is reported in them.
	Dependencies []*Func
	// UnresolvedPublishes and UnresolvedWrites count the call sites that have no known callee,
	// and whose name suggests a publish or a write.
	UnresolvedPublishes, UnresolvedWrites int
	// Skipped holds the sorted keys of the functions whose analysis exceeded a limit.
	Skipped []string
	// Missing maps each catalogued library that could not be loaded to its first import.
	Missing map[string]evctl.Position
	// Directives are the //evctl: comments of all packages.
	Directives []*Directive
	// Answers are the safe and the undecided results of linking and of the rules, in no order.
	Answers []Answer
	// Asked selects the functions whose transactions the rules try to prove first. The order matters,
	// because all proofs share a limited number of steps. If Asked is nil, it selects all functions.
	Asked func(*Func) bool

	graph  callGraph
	pairs  pairFinder
	shared map[reflect.Type]any // see Shared
}

// Join links packages. A relay is a function that reads the rows of a table, publishes them and marks them.
// If Join finds relays, it links a second time, and then treats their tables as outboxes.
func Join(packages []*effects.Package) *Program {
	p := join(packages, map[string]bool{})
	if tables := relayedTables(p.Funcs); len(tables) > 0 {
		return join(packages, tables)
	}
	return p
}

// join links packages once. The tables in outboxes count as outboxes, whatever their names.
func join(packages []*effects.Package, outboxes map[string]bool) *Program {
	p := &Program{
		graph: newCallGraph(indexDeclarations(packages, outboxes)),
		pairs: pairFinder{drained: map[string]bool{}},
	}
	graph := &p.graph
	graph.build()
	narrowing := newNarrower(graph)
	narrowing.narrowCalls()
	propagation := propagator{graph: graph, narrower: narrowing, classifier: newClassifier(graph), pairs: &p.pairs}
	markPavedHandlers(graph)
	components := calleesFirst(graph)
	graph.sealed = true // a later node would belong to no component

	propagation.run(components)
	propagateContexts(graph)

	p.Funcs, p.Dependencies = splitDependencies(graph.funcs)
	p.Skipped = skippedFuncs(graph)
	p.Directives = directivesOf(packages)
	p.countUnresolved()
	p.Answers = p.pairs.settle()
	p.wrapHandlers()
	p.wrapConsumers()
	return p
}

// skippedFuncs returns the sorted keys of the repository's functions that exceeded a limit.
func skippedFuncs(graph *callGraph) []string {
	keys := slices.DeleteFunc(slices.Clone(graph.skipped), graph.decls.isDependency)
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Asks reports whether the transactions of a function are proved first.
func (p *Program) Asks(f *Func) bool { return p.Asked == nil || p.Asked(f) }

// Registered returns the functions that a site registers as callbacks, such as the handlers of a route.
func (p *Program) Registered(s *Site) []*Func { return p.graph.registeredAt(s) }

// CarriesKey reports whether the type of a function's parameter has a field for an idempotency key.
func (p *Program) CarriesKey(f *Func) bool {
	for _, param := range f.Params {
		t := p.graph.decls.types[strings.TrimLeft(param.Type, "*")]
		if hasKeyField := t != nil && t.Key; hasKeyField {
			return true
		}
	}
	return false
}
