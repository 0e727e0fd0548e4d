package cover

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A memory holds the interpreter's state outside of call frames.
type memory struct {
	region       *region            // the innermost open region
	globals      *value             // has a field for each package variable
	cellsByField map[string][]*cell // the fields of all values, by field name
	escaped      map[*value]bool    // the values that external code, such as a library, can reach
	exposed      []*value           // the escaped values to which external code may send requests
}

// A cell is a variable or a field.
type cell struct {
	value *value
	// untracked means that the value may change unseen, so a load is unknown and a stored value escapes.
	// This holds if the cell's address is taken, if its struct is overwritten, or if the cell is temporary.
	untracked bool
}

// load returns the value of a cell.
func (c *cell) load() *value {
	if c.untracked {
		return unknown()
	}
	return c.value
}

// A region is code that runs on some paths only, such as an arm of a branch. An assignment holds
// while its region is open. When the region closes, the cell gets the join of its old and new values.
type region struct {
	outer    *region
	closed   bool
	assigned []*cell            // in the order of first assignment
	history  map[*cell][]*value // a cell's value before the region, and then each assigned value
}

// maxAlternatives bounds the alternatives of a cell. A cell with more alternatives is unknown.
const maxAlternatives = 16

func (in *interpreter) openRegion() {
	in.region = &region{outer: in.region, history: map[*cell][]*value{}}
}

// closeRegionsIn closes every open region that is nested in outer.
func (in *interpreter) closeRegionsIn(outer *region) {
	for in.region != outer {
		r := in.region
		r.closed = true
		in.region = r.outer
		for _, c := range r.assigned {
			in.joinHistory(c, r.history[c])
		}
	}
}

// joinHistory assigns to a cell the join of the values that the cell had in a closed region.
func (in *interpreter) joinHistory(c *cell, history []*value) {
	in.steps += len(history)
	c.value = history[0] // the outer region must record the value from before the closed region
	joined := join(history...)
	if joined != nil && len(joined.alternatives) > maxAlternatives {
		in.escape(joined.alternatives...)
		joined = unknown()
	}
	in.store(c, joined)
}

// store assigns a value to a cell, and records the assignment in the current region.
func (in *interpreter) store(c *cell, v *value) {
	if c.untracked {
		in.escape(v)
	}
	r := in.region
	if isFirstAssignment := r.history[c] == nil; isFirstAssignment {
		r.assigned = append(r.assigned, c)
		r.history[c] = []*value{c.value}
	}
	r.history[c] = append(r.history[c], v)
	c.value = v
}

// field returns the cell of a field, which is created on first use. A new field of a tracked struct is nil,
// because the run has seen every assignment. A new field of any other value is unknown.
func (in *interpreter) field(owner *value, name string) *cell {
	if owner == nil { // a temporary cell, whose value is unknown
		return &cell{untracked: true}
	}
	if owner.fields == nil {
		owner.fields = map[string]*cell{}
	}
	if c := owner.fields[name]; c != nil {
		return c
	}
	in.escape(owner.alternatives...) // the alternatives do not share the new cell
	c := &cell{}
	if !owner.isTrackedStruct() {
		c.value = unknown()
	}
	owner.fields[name] = c
	in.cellsByField[name] = append(in.cellsByField[name], c)
	return c
}

// storeField assigns a value to a field. External code may read a struct that is not tracked, so the value then escapes.
func (in *interpreter) storeField(owner *value, name string, v *value) {
	c := in.field(owner, name)
	if !owner.isTrackedStruct() {
		in.escape(v)
		in.invalidateAliases(c, name)
	}
	in.store(c, v)
}

// cellsPerStep is the number of cells whose invalidation counts as one step.
const cellsPerStep = 64

// invalidateAliases makes every other field with the same name unknown,
// because a struct of unknown origin may be any other struct.
func (in *interpreter) invalidateAliases(assigned *cell, name string) {
	in.steps += len(in.cellsByField[name]) / cellsPerStep
	for _, alias := range in.cellsByField[name] {
		if alias != assigned && alias.value.isInformative() {
			in.escape(alias.value)
			in.store(alias, unknown())
		}
	}
}

// global returns the cell of a package variable. In pairing mode, the first use runs the variable's initializer.
func (in *interpreter) global(name string) *cell {
	_, used := in.globals.fields[name]
	c := in.field(in.globals, name)
	initializer := in.initializers[wiring.Initial(name)]
	if in.pairing && !used && initializer != nil {
		c.value = in.invoke(&value{code: initializer}, nil)
	}
	return c
}

// copyStruct returns a shallow copy of a struct.
func (in *interpreter) copyStruct(v *value) *value {
	if !v.isTrackedStruct() {
		in.escape(v)
		return unknown()
	}
	copied := &value{typeName: v.typeName, allocated: true}
	for name, c := range v.fields {
		*in.field(copied, name) = *c
	}
	return copied
}

// escape gives values to external code. External code may call a function with any
// arguments, change a list, and send a handler requests that no middleware saw.
func (in *interpreter) escape(values ...*value) {
	for _, v := range values {
		if v == nil || in.escaped[v] {
			continue
		}
		if isConstant := v.text != ""; isConstant { // a constant cannot be changed or called
			continue
		}
		in.escaped[v] = true
		v.isList = false // the elements are no longer certain
		switch {
		case v.isPlainFunc():
			in.callFromExternalCode(v)
		case v.mayServeRequests():
			in.exposed = append(in.exposed, v)
			in.escape(slices.Concat(v.items, v.alternatives)...)
		}
	}
}

// callFromExternalCode models a possible call with unknown arguments, whose result escapes.
func (in *interpreter) callFromExternalCode(fn *value) {
	in.maybe(func() { in.escape(in.invoke(fn, nil)) })
}

// mayServeRequests reports whether a value may be a handler, a router or a group of routes, or may hold one.
func (v *value) mayServeRequests() bool {
	isGroup := v.parent != nil
	return v.allocated || v.isFunc() || isGroup || len(v.parts()) > 0
}
