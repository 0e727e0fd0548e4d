package resolve

import (
	"slices"
	"strings"
)

// A Kind says what a [Value] is.
type Kind uint8

// The kinds of values. All but Library are defined in the repository.
const (
	Module Kind = iota + 1
	Class
	Instance
	Function
	Library
)

// A Value is one thing that an expression may stand for.
type Value struct {
	Kind Kind
	// Scope is the definition. For a Library value, Scope is nil or the class that the value derives from,
	// as Order in Order.objects.filter() and in session.query(Order).
	Scope *Scope
	// Path is the imported name of a Module or Library, followed by attributes, "()" for calls and "[]" for elements.
	Path string

	module      *module
	receiver    *Scope // the class of the object from which a method was taken
	nesting     int    // the number of collections around the value: 1 for list[Order]
	mayBeSub    bool   // the class is only declared, so the object may be of a subclass
	isSuper     bool   // the result of super()
	isClassType bool   // the annotation type[Order]
}

const (
	collectionPath = "builtins.list()" // stands for every built-in collection
	stringPath     = "builtins.str()"

	// Each "query = query.filter()" doubles the paths of a variable, so paths are limited.
	maxPathsPerLibrary = 8
	maxPathLength      = 400
	maxValues          = 128
)

func library(path string) []Value { return []Value{{Kind: Library, Path: path}} }

// extend returns the library value one step further along the path.
func (v Value) extend(step string) []Value {
	if len(v.Path) > maxPathLength {
		return nil
	}
	if v.receiver != nil { // order.items.first() is no Order
		v.Scope = nil
	}
	return []Value{{Kind: Library, Scope: v.Scope, Path: v.Path + step}}
}

// flatMap returns the union of the values that f gives for the items.
func flatMap[T any](items []T, f func(T) []Value) []Value {
	var all []Value
	for _, item := range items {
		all = union(all, f(item))
	}
	return all
}

// union returns the values of both lists, up to the limits. The lists are not changed.
func union(values, more []Value) []Value {
	if len(values) == 0 {
		return more
	}
	values = slices.Clip(values)
	for _, v := range more {
		if len(values) < maxValues && !slices.Contains(values, v) && relatedPaths(values, v) < maxPathsPerLibrary {
			values = append(values, v)
		}
	}
	return values
}

// relatedPaths counts the values that lead into the same library as v.
func relatedPaths(values []Value, v Value) (count int) {
	name := firstName(v.Path)
	for _, other := range values {
		if v.Kind == Library && strings.HasPrefix(other.Path, name) {
			count++
		}
	}
	return count
}

// collect returns a collection that holds v. Built-in elements are not tracked.
func collect(v Value) []Value {
	if v.isBuiltin() {
		return nil
	}
	v.nesting++
	return []Value{v}
}

// collectionOf returns a built-in collection, whose elements may be unknown.
func collectionOf(elements []Value) []Value {
	return union(library(collectionPath), flatMap(elements, collect))
}

// element returns what a subscript of v, or a loop over v, gives.
func element(v Value) []Value {
	switch {
	case v.nesting > 0:
		v.nesting--
		return []Value{v}
	case v.Kind != Library || v.isBuiltin():
		return nil
	case v.isQuery():
		return []Value{{Kind: Instance, Scope: v.Scope}}
	}
	return v.extend("[]")
}

func (v Value) isBuiltin() bool { return firstName(v.Path) == "builtins" }

// isQuery reports whether a library value may load instances of the value's class.
func (v Value) isQuery() bool { return v.Scope != nil && v.receiver == nil }
