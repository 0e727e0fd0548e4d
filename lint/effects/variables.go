package effects

import (
	"go/ast"
	"go/types"
	"maps"
	"slices"
)

// A state holds the facts about local variables at one point of a function.
type state struct {
	values     map[types.Object]Value // the abstract value of each variable
	errorSites map[types.Object][]int // the sites that each error variable may come from
	nonNil     []types.Object         // the error variables that are surely not nil; never changed in place
}

func (s state) clone() state {
	return state{values: maps.Clone(s.values), errorSites: maps.Clone(s.errorSites), nonNil: s.nonNil}
}

// variables tracks the state of a function's variables during the walk.
type variables struct {
	state
	src  *source
	libs *libraries
}

func newVariables(src *source, libs *libraries) *variables {
	empty := state{values: map[types.Object]Value{}, errorSites: map[types.Object][]int{}}
	return &variables{state: empty, src: src, libs: libs}
}

// valueOf returns the abstract value of a local or package variable.
func (vs *variables) valueOf(variable *types.Var) Value {
	if v, ok := vs.values[variable]; ok {
		return v
	}
	isTx := vs.libs.isTx(variable.Type())
	if isGlobal(variable) {
		return Value{Kind: Global, Text: qualified(variable), Tx: isTx}
	}
	// A local variable without a known value is identified by the position of its declaration.
	definition := &ast.Ident{NamePos: variable.Pos()}
	return Value{Kind: Local, Text: vs.src.place(definition), Tx: isTx}
}

func (vs *variables) set(variable types.Object, v Value) { vs.values[variable] = v }

// setTyped sets a variable, and marks the value as a transaction if the variable's type is one.
func (vs *variables) setTyped(variable types.Object, v Value) {
	v.Tx = v.Tx || vs.libs.isTx(variable.Type())
	vs.set(variable, v)
}

// setError records the sites that an error variable comes from, and whether it is surely not nil.
func (vs *variables) setError(variable types.Object, sites []int, isNonNil bool) {
	vs.errorSites[variable] = sites
	vs.nonNil = difference(vs.nonNil, []types.Object{variable}) // a new slice, so the append changes no saved state
	if isNonNil {
		vs.nonNil = append(vs.nonNil, variable)
	}
}

func (vs *variables) assumeNonNil(errs []types.Object) { vs.nonNil = slices.Concat(vs.nonNil, errs) }

func (vs *variables) isNonNil(variable types.Object) bool {
	return slices.Contains(vs.nonNil, variable)
}

func (vs *variables) save() state { return vs.clone() }

func (vs *variables) restore(saved state) { vs.state = saved.clone() }

// join replaces the state by the join of the predecessors' states, and takes ownership of
// their maps. Without predecessors, the state stays.
func (vs *variables) join(predecessors ...state) {
	if len(predecessors) == 0 {
		return
	}
	vs.state = predecessors[0]
	for _, other := range predecessors[1:] {
		vs.nonNil = intersection(vs.nonNil, other.nonNil)
		for variable, v := range other.values {
			current, isSet := vs.values[variable] // unknown if unset, and joinValues then returns v
			if !isSet || !sameOrigin(current, v) {
				vs.values[variable] = joinValues(variable, current, v)
			}
		}
		for variable, sites := range other.errorSites {
			vs.errorSites[variable] = union(vs.errorSites[variable], sites)
		}
	}
}
