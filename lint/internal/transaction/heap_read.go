// This file reads the fields of abstract values, and the values of contexts.

package transaction

import "slices"

// A carrier is a hidden way in which a caller could pass a transaction: a context key, or any field.
// A run assumes that callers pass none, and lists the carriers on which this assumption rests.
type carrier string

const fieldCarrier carrier = "a field"

// unknownKey stands for a context key that the run cannot identify.
const unknownKey = ""

// assume records the assumption that a carrier brings no transaction from a caller.
func (h *heap) assume(c carrier) {
	if !slices.Contains(h.assumed, c) {
		h.assumed = append(h.assumed, c)
	}
}

// external returns a set with one new value that existed before the run.
func external() valueSet {
	return valueSet{{kind: kindExternal, fields: map[string]valueSet{}}}
}

// parameter returns a new external value that a caller passes.
func parameter() valueSet {
	v := external()
	v[0].fromParameter = true
	return v
}

// field returns a field of a value, or a variable of a scope. An assignment during the run (h.cells)
// hides the initial value (owner.fields). The first read of an external or unknown value's field
// creates the initial value, so that two reads agree.
func (h *heap) field(owner *abstractValue, name string) valueSet {
	if assigned, ok := h.cells[cell{owner, name}]; ok {
		return assigned
	}
	if initial, ok := owner.fields[name]; ok {
		return initial
	}
	switch owner.kind {
	case kindStruct:
		if h.isOverwritten(owner) {
			return unknown()
		}
		if !owner.isStructCopy() {
			return nilValue() // a field that the literal omits has its zero value
		}
		return owner.from.flatMap(func(original *abstractValue) valueSet { return h.field(original, name) })
	case kindExternal:
		v := external()
		v[0].fromParameter = owner.fromParameter
		v[0].beganTx = owner.beganTx // a part of a pool is a pool, as client.Order is in the ORM ent
		owner.fields[name] = v
		return v
	case kindUnknown:
		if isScope := owner.born != 0; isScope { // the heap allocates unknown values only as scopes
			return unknown() // a read must not define a variable
		}
		if owner.fields == nil {
			owner.fields = map[string]valueSet{}
		}
		owner.fields[name] = unknown()
		return owner.fields[name]
	case kindTx, kindPool, kindDerived: // a field of a library's value, such as tx.Statement, keeps that value's handle
		return h.allocate(abstractValue{kind: kindDerived, text: name, from: valueSet{owner}, priorWrite: owner.priorWrite})
	}
	return unknown()
}

// overwrittenCell is a cell of a struct. It is set if an assignment such as *p = v may have replaced the struct.
const overwrittenCell = "overwritten struct"

func (h *heap) isOverwritten(a *abstractValue) bool { return h.cells[cell{a, overwrittenCell}] != nil }

// isStructCopy reports whether a value is a copy of another struct, from which it takes its initial fields.
func (a *abstractValue) isStructCopy() bool { return a.kind == kindStruct && a.from != nil }

// contextKey returns a text that is equal for equal keys of a context, or unknownKey.
func contextKey(v valueSet) string {
	if len(v) > 1 { // the key differs between paths
		return unknownKey
	}
	key := v[0]
	if key.isStructCopy() {
		return contextKey(key.from)
	}
	if key.typeName != "" {
		return key.text + " " + key.typeName
	}
	switch key.kind {
	case kindConstant, kindStruct, kindExternal: // the constant, the type of txKey{}, or the name of a package variable
		return key.text
	}
	return unknownKey
}

// contextValue returns the result of ctx.Value(key). The search goes from a context up through its parents.
// An external context is assumed to hold nothing under the key, and the key is recorded as a carrier.
func (h *heap) contextValue(contexts valueSet, key string) valueSet {
	return contexts.flatMap(func(ctx *abstractValue) valueSet {
		if assigned, ok := h.cells[cell{ctx, key}]; ok { // a call has bound the context in place; see boundTxCell
			return assigned
		}
		own, hasKey := ctx.fields[key]
		mayMatchAnyKey := key == unknownKey || ctx.fields[unknownKey] != nil // either the read or the stored key is unidentified
		switch {
		case ctx.kind == kindExternal && key != unknownKey:
			h.assume(carrier(key))
			return nilValue()
		case ctx.kind != kindContext || mayMatchAnyKey:
			return unknown()
		case hasKey:
			return own
		case ctx.from == nil: // no parent context
			return nilValue()
		}
		return h.contextValue(ctx.from, key)
	})
}
