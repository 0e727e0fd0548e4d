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
	// Asked gives priority: it selects the functions whose transactions the rules try to prove first, and
	// excludes no function. The order matters, because all proofs share a limited number of steps.
	// If Asked is nil, all functions have priority.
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
		pairs: pairFinder{drained: map[string]bool{}}, // phase 3 adds each table from which a relay takes rows
	}

	// 1. Build the call graph, and drop the targets that an interface call cannot reach.
	graph := &p.graph
	graph.build()
	narrowing := newNarrower(graph)
	narrowing.narrowCalls()

	// 2. Prepare the propagation. It must know which handlers the runtime library, pavedroad,
	// calls in a transaction. The order of the functions follows from the narrowed calls.
	propagation := propagator{graph: graph, narrower: narrowing, classifier: newClassifier(graph), pairs: &p.pairs}
	markPavedHandlers(graph)
	components := calleesFirst(graph)
	graph.sealed = true // a later node would belong to no component

	// 3. Pass the effects up to the callers, and pair the writes and publishes of each function.
	// Then pass the calling contexts, such as "in a transaction", down to the callees.
	propagation.run(components)
	propagateContexts(graph)

	// 4. Fill in the lists and counts.
	p.Funcs, p.Dependencies = splitDependencies(graph.funcs)
	p.Skipped = skippedFuncs(graph)
	p.Directives = directivesOf(packages)
	p.countUnresolved()

	// 5. Merge the unsafe pairs of each call, and turn the other pairs into answers.
	// That needs the calling contexts and all drained tables.
	p.Answers = p.pairs.settle(&p.graph)

	// 6. Pair the writes of each handler with the publishes of the code around it.
	// Both steps add to the settled pairs and to p.Answers, so they follow step 5.
	p.wrapHandlers()  // a middleware, as in audit(saveOrder)
	p.wrapConsumers() // a consumer framework that calls the handler and then publishes

	// 7. Mark the sites that send events.
	markSenders(graph.funcs)
	return p
}

// skippedFuncs returns the sorted keys of the repository's functions that exceeded a limit.
func skippedFuncs(graph *callGraph) []string {
	keys := slices.DeleteFunc(slices.Clone(graph.skipped), graph.decls.isDependency)
	slices.Sort(keys)
	return slices.Compact(keys)
}

// Asks reports whether a function has priority, so that its transactions are proved first. See [Program.Asked].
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
