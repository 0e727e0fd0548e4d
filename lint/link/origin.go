package link

import (
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds the concrete types that an interface value may have, in the summaries of functions.
// The answer narrows the call graph. Package trace needs the finished graph, so it cannot be used here.

// maxOrigins bounds the values visited for one question. Beyond it, the answer
// is unknown and all implementers of the interface count.
const maxOrigins = 256

// A typeSet holds the concrete types of an interface value; nil means unknown.
// An entry is true if the type is definite: some use gets that type alone.
// It is false if a branch or a later assignment chooses the type.
//
//	NewService(kafka); NewService(fake) // for the parameter, both types are definite
//	p = kafka; if dry { p = fake }      // for p, neither is
type typeSet map[string]bool

func (s typeSet) add(name string, definite bool) { s[name] = s[name] || definite }

// origins traces interface values back to their concrete types.
type origins struct {
	graph  *callGraph
	stores map[string][]*Site // the assignments to each field or package variable
	cache  map[originKey]typeSet
}

func newOrigins(graph *callGraph) *origins {
	o := &origins{graph: graph, stores: map[string][]*Site{}, cache: map[originKey]typeSet{}}
	for s := range graph.sites {
		if name := s.Notes[note.Store]; name != "" {
			o.stores[name] = append(o.stores[name], s)
		}
	}
	return o
}

// A query holds the calling context of a value, and selects the value itself or one of its fields.
type query struct {
	in    *Func  // the function in which the value occurs
	call  *Site  // the call that entered the function, or nil if all its callers count
	field string // if set, the query asks for the types of this field of the value
}

// asksForField reports whether the query is about a field of the value, and not about the value itself.
func (q query) asksForField() bool { return q.field != "" }

// An originKey identifies a query about a value.
type originKey struct {
	query
	kind          effects.Kind
	index         int
	text, of, typ string
}

func originKeyOf(v effects.Value, q query) originKey {
	if v.Kind == effects.Field || v.Kind == effects.Global { // the same in every context
		q.in, q.call = nil, nil
	}
	return originKey{q, v.Kind, v.Index, v.Text, v.Of, v.Type}
}

// types returns the concrete types of a value, or nil unless all are known.
func (o *origins) types(v effects.Value, q query) typeSet {
	key := originKeyOf(v, q)
	if types, ok := o.cache[key]; ok {
		return types
	}
	t := typeSearch{origins: o, found: typeSet{}, visited: map[originKey]bool{}}
	const definite = true // no choice lies on the way yet
	if known := t.visit(v, q, definite); !known {
		t.found = nil
	}
	o.cache[key] = t.found
	return t.found
}

// A typeSearch is one search for the types of a value. Each of its methods adds the types that it finds,
// and reports whether there are no others. The parameter definite says that no choice lies on the way so far.
// The methods take a copy of the struct, and all copies share the maps.
//
// The methods use every, which is false for an empty list. So a parameter without callers, or a field
// without assignments, has unknown types: when in doubt, the search does not narrow a call.
type typeSearch struct {
	*origins
	found   typeSet
	visited map[originKey]bool
}

// visit adds the type of a value if that type is concrete, and otherwise visits the value's sources.
func (t typeSearch) visit(v effects.Value, q query, definite bool) (known bool) {
	isConcrete := t.graph.decls.types[v.Type] != nil
	if isConcrete && !q.asksForField() {
		t.found.add(v.Type, definite)
		return true
	}
	if isCaptured(v) { // continue in the enclosing function that owns the value
		q.in, q.call = t.graph.enclosing(v.Of, q.in), nil
		v.Of = ""
	}
	ownerIsUnknown := q.in == nil
	if ownerIsUnknown || len(t.visited) > maxOrigins {
		return false
	}
	key := originKeyOf(v, q)
	if t.visited[key] {
		return true // the first visit adds the types, and reports any that are unknown
	}
	t.visited[key] = true
	return t.sources(v, q, definite)
}

// sources takes one step back from a value.
func (t typeSearch) sources(v effects.Value, q query, definite bool) (known bool) {
	switch {
	case v.Kind == effects.Param:
		return t.arguments(v.Index, q, definite)
	case v.Kind == effects.Field, v.Kind == effects.Global:
		slot := v.Text
		return t.stored(slot, q.field, definite)
	case v.Kind == effects.Result:
		call := q.in.definingCall(v)
		return call != nil && t.results(call, q.field, definite)
	case isBranchMerge(v):
		definite = false // a branch chooses among the parts
		return every(v.Parts, func(part effects.Value) bool { return t.visit(part, q, definite) })
	case v.Kind == effects.Local && q.asksForField():
		return t.fieldOfLiteral(v, q, definite)
	case v.Kind == effects.Recv && q.asksForField(): // the receiver may be any value of its type, so all assignments count
		const wholeValue = "" // the field itself is wanted, and no field within it
		return t.stored(q.field, wholeValue, definite)
	case v.Kind == effects.Recv:
		receiverType := v.Text
		t.found.add(receiverType, definite)
		return true
	}
	return isNil(v) // nil adds no type, and any other value has unknown types
}

// arguments visits the argument of each call for a parameter. The arguments of a callback are not known.
func (t typeSearch) arguments(index int, q query, definite bool) (known bool) {
	calls := t.graph.callers[q.in]
	if q.call != nil {
		calls = []*Site{q.call}
	}
	return every(calls, func(s *Site) bool {
		isDirect := slices.ContainsFunc(s.candidates, func(c Target) bool { return c.Func == q.in && c.isCallee() })
		if !isDirect || index >= len(s.Args) {
			return false
		}
		return t.visit(s.Args[index], query{in: s.In, field: q.field}, definite)
	})
}

// stored visits the values that are assigned to a field or package variable. Several struct literals make
// separate structs, so their types stay definite. Several assignments may overwrite each other, so theirs do not.
func (t typeSearch) stored(name, field string, definite bool) (known bool) {
	stores := t.stores[name]
	if len(stores) > 1 && !every(stores, inLiteral) {
		definite = false
	}
	return every(stores, func(s *Site) bool { return t.visit(assignedValue(s), query{in: s.In, field: field}, definite) })
}

// results visits the values other than nil that the callees of a call return.
func (t typeSearch) results(call *Site, field string, definite bool) (known bool) {
	return every(call.candidates, func(callee Target) bool {
		mayLackReturns := len(callee.Returns) >= maxReturns
		if !callee.isCallee() || mayLackReturns {
			return false
		}
		returns := slices.DeleteFunc(slices.Clone(callee.Returns), isNil)
		inCallee := query{in: callee.Func, call: call, field: field}
		staysDefinite := definite && len(returns) == 1 // among several returns, a branch chooses
		return every(returns, func(v effects.Value) bool { return t.visit(v, inCallee, staysDefinite) })
	})
}

// fieldOfLiteral visits the value that a struct literal gives a field, if that field is never reassigned.
func (t typeSearch) fieldOfLiteral(literal effects.Value, q query, definite bool) (known bool) {
	stores := t.stores[q.field]
	literalID := literal.Text
	i := slices.IndexFunc(stores, func(s *Site) bool { return s.In == q.in && s.Notes[note.Literal] == literalID })
	if setsField := i >= 0; !setsField {
		return false
	}
	if isReassigned := !every(stores, inLiteral); isReassigned {
		return false
	}
	return t.visit(assignedValue(stores[i]), query{in: q.in, call: q.call}, definite)
}

// assignedValue returns the value that a store puts into its field or package variable.
func assignedValue(store *Site) effects.Value { return store.Args[0] }

// inLiteral reports whether a store sets a field in a struct literal, and not by an assignment.
func inLiteral(store *Site) bool { return store.Notes[note.Literal] != "" }

// maxReturns is the number of return values at which a summary stops recording them.
const maxReturns = 6

func isNil(v effects.Value) bool { return v.Kind == effects.Unknown && v.Text == note.Nil }
