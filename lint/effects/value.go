package effects

import (
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file holds the operations on abstract values. A [Value] says where a value comes from, such as a parameter
// or the result of a call. Its parts are the values from which it is built.

// Limits on the size of one value.
const (
	// maxParts bounds the number of parts, which are the operands that a value is built from.
	maxParts = 6
	// maxPartDepth bounds the nesting of parts within parts.
	maxPartDepth = 3
)

// sameOrigin reports whether two abstract values are known to be the same value.
func sameOrigin(a, b Value) bool {
	return a.Kind == b.Kind && a.Index == b.Index && a.Text == b.Text && a.Of == b.Of
}

// isLocalResult reports whether a value is the result of a site of the current function.
func (v Value) isLocalResult() bool { return v.Kind == Result && !v.isCaptured() }

// isCaptured reports whether a value is a parameter, receiver or result of an enclosing function.
func (v Value) isCaptured() bool { return v.Of != "" }

// isInterfaceMethod reports whether a value is a method value of an interface, such as bus.Publish.
func (v Value) isInterfaceMethod() bool { return v.Kind == FuncRef && v.Iface != nil }

// isExactConstant reports whether a value is a constant that has no unknown pieces.
func (v Value) isExactConstant() bool { return v.Kind == Const && len(v.Parts) == 0 }

// isStored reports whether a value is read from a field or a package variable, which Text names.
func (v Value) isStored() bool { return v.Kind == Field || v.Kind == Global }

// isNewChannel reports whether a value is the result of make(chan T).
func (v Value) isNewChannel() bool {
	return v.Kind == Local && strings.HasPrefix(v.Text, valueflow.Channel)
}

// isMapLookup reports whether a value is m[key], for a map of functions or channels.
// The parts of the value are the map and the key.
func (v Value) isMapLookup() bool { return v.Text == valueflow.Lookup }

// isComputed reports whether a value has operands but no identity, like a + b.
func (v Value) isComputed() bool {
	return v.Kind == Local && v.Text == "" && v.Type == "" && len(v.Parts) > 0
}

// joinValues returns the value of a variable that holds a on one path and b on another. A known value wins over
// an unknown one, so the result says what the variable may hold. Two other origins become the parts of a merge.
func joinValues(variable types.Object, a, b Value) Value {
	switch {
	case a.Kind == Const && b.Kind == Const:
		return joinConstants(a, b)
	case a.Kind == Unknown:
		return b
	case b.Kind == Unknown:
		return a
	}
	return Value{
		Kind:  Local,
		Text:  naming.BranchMerge(variable.Name(), int(variable.Pos())),
		Tx:    a.Tx || b.Tx,
		Parts: []Value{a.bounded(), b.bounded()},
	}
}

// joinConstants returns the value of a variable that holds the constant a or the constant b. The result is b
// if b is an SQL statement that writes, and otherwise a. No rule may take the result for an exact constant.
func joinConstants(a, b Value) Value {
	kept := a
	if sqltext.Read(b.Text).Verb.Writes() {
		kept = b
	}
	if kept.isExactConstant() {
		kept.Parts = []Value{{Kind: Const}} // an empty part, which only marks the constant as inexact
	}
	return kept
}

// bounded returns the value within the size limits, for use as a part of another value.
func (v Value) bounded() Value { return v.truncated(maxPartDepth) }

// truncated returns the value without its base, and without parts below a depth.
func (v Value) truncated(depth int) Value {
	parts := atMost(maxParts, v.Parts)
	if v.List {
		parts = atMost(maxSources, v.Parts)
	}
	v.Base, v.Parts = nil, nil
	if depth == 0 {
		return v
	}
	for _, part := range parts {
		v.Parts = append(v.Parts, part.truncated(depth-1))
	}
	return v
}

// knownParts returns the parts of a value that is made of the given operands.
// An unknown operand contributes its own parts.
func knownParts(operands ...Value) []Value {
	var parts []Value
	for _, v := range operands {
		if v.Kind == Unknown {
			parts = append(parts, v.Parts...)
		} else {
			parts = append(parts, v)
		}
	}
	parts = atMost(maxParts, parts)
	for i := range parts {
		parts[i] = parts[i].bounded()
	}
	return parts
}

// capturedFrom returns the value as it appears within a function literal that captures it. The index of
// a parameter or a result then refers to the enclosing function, so Of is set to that function's key.
func (v Value) capturedFrom(function string) Value {
	isRelative := v.Kind == Param || v.Kind == Recv || v.Kind == Result
	if isRelative && !v.isCaptured() {
		v.Of = function
	}
	if v.Base != nil {
		base := v.Base.capturedFrom(function)
		v.Base = &base
	}
	v.Parts = slices.Clone(v.Parts)
	for i, part := range v.Parts {
		v.Parts[i] = part.capturedFrom(function)
	}
	return v
}
