package cover

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// This file defines the values of the interpreter. One struct serves for all sorts of values,
// and each sort uses its own group of fields.

// A value is an abstract value. Values are compared by pointer, so two variables that hold the
// same router hold the same *value. A nil *value is Go's nil, and the zero value is unknown.
type value struct {
	shape     wiring.Shape
	typeName  string  // the value's type, if the repository declares that type
	allocated bool    // the interpreter executed the allocation, and therefore sees every use
	createdIn *region // the branch that created the value; set only for a route group and for the result of a library

	// A constant.
	text  string   // the text in the source, which names a header even where constants are not folded
	known constant // the value for deciding conditions; read it with the method constant, which handles joins

	// A function.
	code     *wiring.Node
	captured map[string]*cell // the variables that a closure captures
	receiver []*value         // empty, or the receiver of a method

	// A struct.
	fields map[string]*cell

	// A slice.
	isList bool // items holds all elements; if false, the slice may have more
	items  []*value

	// A join of several values, or a conversion of one.
	alternatives []*value

	// A library's handler or middleware.
	wrapped  []*value // the handlers that get the request next
	readsKey bool     // the library's code reads the idempotency key

	// A router, or a group of routes.
	router
}

// unknown returns a new value about which nothing is known.
func unknown() *value { return &value{} }

// join returns a value that may be any of the given values.
//
// A nil function, router or struct is dropped, because a use of that value would panic. A nil list
// or constant is usable, and becomes an unknown alternative.
func join(values ...*value) *value {
	all := distinctAlternatives(values)
	hasUsableNil := slices.Contains(values, nil) && slices.ContainsFunc(all, (*value).isListOrConstant)
	switch {
	case len(all) == 0:
		return nil
	case hasUsableNil:
		all = append(all, unknown())
	case len(all) == 1:
		return all[0]
	}
	return &value{alternatives: all}
}

// distinctAlternatives returns the non-nil values without duplicates, and flattens joins: join(a, b) and c
// give a, b and c. A join that is the only value stays whole, so that its pointer stays the same.
func distinctAlternatives(values []*value) (all []*value) {
	for _, v := range values {
		differs := func(other *value) bool { return other != v && other != nil }
		candidates := []*value{v}
		if v.isJoin() && slices.ContainsFunc(values, differs) {
			candidates = v.alternatives
		}
		for _, candidate := range candidates {
			if candidate != nil && !slices.Contains(all, candidate) {
				all = append(all, candidate)
			}
		}
	}
	return all
}

// isJoin tells a join from a conversion, which also has alternatives but has a type name.
func (v *value) isJoin() bool { return v != nil && v.typeName == "" && len(v.alternatives) > 0 }

func (v *value) isListOrConstant() bool {
	return v.isList || v.text != "" || v.constant() != noConstant
}

// isFunc reports whether a value is a function that the interpreter can execute.
func (v *value) isFunc() bool { return v != nil && v.code != nil }

// isPlainFunc reports whether a value is a function that is no handler and has no named type.
func (v *value) isPlainFunc() bool {
	return v.isFunc() && v.shape != wiring.Handler && v.typeName == ""
}

// isTrackedStruct reports whether a value is a struct of the repository that the run allocated.
// The run knows every field of such a struct.
func (v *value) isTrackedStruct() bool { return v != nil && v.allocated && v.typeName != "" }

// isInformative reports whether anything is known about a value that a proof could use.
func (v *value) isInformative() bool {
	if v == nil {
		return false
	}
	isRouter := v.parent != nil || len(v.middleware) > 0
	hasParts := v.isList || len(v.alternatives) > 0 || len(v.wrapped) > 0 || len(v.fields) > 0
	return isRouter || hasParts || v.allocated || v.readsKey || v.isFunc() || v.text != ""
}

// holdsAllocation reports whether the run allocated a value, or an element or alternative of the value.
func (v *value) holdsAllocation() bool {
	if v == nil {
		return false
	}
	return v.allocated || slices.ContainsFunc(slices.Concat(v.items, v.alternatives), (*value).holdsAllocation)
}

// parts returns the values that a value holds, in a fixed order.
func (v *value) parts() []*value {
	parts := slices.Concat(v.items, v.alternatives, v.wrapped)
	for _, name := range slices.Sorted(maps.Keys(v.fields)) {
		parts = append(parts, v.fields[name].value)
	}
	return parts
}

// possibleItems returns the elements that a list may have on any path.
func possibleItems(list *value) []*value {
	if list == nil {
		return nil
	}
	knowsElements := list.isList || len(list.items) > 0 || len(list.alternatives) > 0
	if !knowsElements {
		return []*value{unknown()}
	}
	items := slices.Clone(list.items)
	for _, alternative := range list.alternatives {
		added := slices.DeleteFunc(possibleItems(alternative), func(v *value) bool { return slices.Contains(items, v) })
		items = append(items, added...)
	}
	return items
}

// derivedShape returns the shape of a value that external code makes from some inputs:
// Callback if an input is or holds a function, and Other if not.
func derivedShape(inputs []*value) wiring.Shape {
	for _, v := range inputs {
		if v != nil && (v.isFunc() || v.shape == wiring.Callback) {
			return wiring.Callback
		}
	}
	return wiring.Other
}
