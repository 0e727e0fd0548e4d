package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
)

// A narrower restricts the targets of an interface call to the types that reach its receiver:
//
//	var p Publisher = &Kafka{}
//	p.Publish(e) // calls only Kafka.Publish, whichever other publishers exist
type narrower struct {
	graph   *callGraph
	origins *origins
}

// A presence says whether an interface value has a certain implementation.
type presence int

const (
	absent   presence = iota // the value never has the implementation
	possible                 // a branch or a later assignment decides
	certain                  // at least one use, such as one caller, gives the value this implementation alone
)

func newNarrower(graph *callGraph) *narrower {
	for s := range graph.sites {
		s.candidates = s.Targets
	}
	return &narrower{graph: graph, origins: newOrigins(graph)}
}

// narrowCalls removes the absent methods from the targets of each interface call.
// A call keeps its targets if the types of its receiver are unknown.
func (n *narrower) narrowCalls() {
	for s := range n.graph.sites {
		if s.Iface == nil || len(s.Targets) == 0 {
			continue
		}
		reached, known := n.reachedMethods(s, s.Recv, query{in: s.In})
		if !known {
			continue
		}
		isAbsent := func(t Target) bool { return t.isCallee() && reached[t.Func] == absent }
		kept := slices.DeleteFunc(slices.Clone(s.Targets), isAbsent)
		if len(kept) > 0 { // when in doubt, keep all targets: a call without targets would hide their effects
			s.Targets, s.reached = kept, reached
		}
	}
}

// reachedMethods returns the methods that an interface call reaches with the queried value
// as its receiver. They are known only if each type of the receiver, other than a test double, has a known method.
func (n *narrower) reachedMethods(call *Site, receiver effects.Value, q query) (reached map[*Func]presence, known bool) {
	types := n.origins.types(receiver, q)
	if len(types) == 0 {
		return nil, false // the types are unknown, or the receiver is always nil
	}
	method := methodID{call.ifaceInstance().String(), call.methodInstance()}
	implementations := n.graph.implementations[method]
	decorators := n.graph.decls.skippedDecorators(call.Iface.Name, call.Method, call.In)
	reached = map[*Func]presence{}
	for name, definite := range types {
		if slices.Contains(decorators, name) {
			return nil, false // the call skips this decorator, and the type behind it is unknown
		}
		implemented := false
		for _, impl := range implementations {
			if impl.dynamicType == name {
				implemented = true
				reached[impl.Func] = max(reached[impl.Func], impl.presence(definite))
			}
		}
		if !implemented && !n.isTestDouble(name) {
			return nil, false // the receiver may have a type whose method is not known
		}
	}
	if len(reached) == 0 {
		return nil, false // only test doubles reach the receiver
	}
	return reached, true
}

// presence says how surely a value of the dynamic type runs the implementation. Definite means that
// some use has no other type. A method from an embedded field is never certain.
func (impl implementation) presence(definite bool) presence {
	isOwnMethod := impl.Recv == impl.dynamicType || impl.Library
	if definite && isOwnMethod {
		return certain
	}
	return possible
}

func (n *narrower) isTestDouble(typeName string) bool {
	t := n.graph.decls.types[typeName]
	return t != nil && n.graph.decls.isTestDouble(t)
}
