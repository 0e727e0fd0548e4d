// This file finds the database handles behind abstract values. A handle is the transaction or the connection pool on
// which a statement runs.

package transaction

import (
	"maps"
	"slices"
)

// boundTxCell names the cell that holds the transaction to which a context or a library's session is bound:
//
//	session.Begin()       // binds the session
//	session.Insert(order) // runs in that transaction
const boundTxCell = "bound transaction"

// handle returns the transactions and pools that a statement on a value may run on.
func (h *heap) handle(v valueSet) valueSet {
	return v.flatMap(func(a *abstractValue) valueSet {
		bound := h.boundTx(a)
		switch {
		case bound == nil: // no binding is recorded
			return h.unboundHandle(a)
		case bound.allOf(kindNil) && a.kind == kindContext: // the context is known to hold no transaction
			return pool()
		case bound.someOf(kindNil): // bound on some paths only
			return unknown()
		}
		return h.handle(bound)
	})
}

// boundTx returns the value to which a session or a context is bound, or nil.
func (h *heap) boundTx(a *abstractValue) valueSet {
	if a.kind == kindContext {
		return h.contextValue(valueSet{a}, boundTxCell)
	}
	return h.cells[cell{a, boundTxCell}]
}

// unboundHandle returns the handles of a value that is not bound to a transaction.
func (h *heap) unboundHandle(a *abstractValue) valueSet {
	switch a.kind {
	case kindTx, kindPool, kindExternal, kindUnknown: // a later Begin may show that the last two are pools
		return valueSet{a}
	case kindDerived:
		return h.handle(a.from)
	case kindStruct:
		// A copy of an external struct may be a handle. A literal, or a copy of one, is none.
		copiesNonLiteral := a.isStructCopy() && a.from[0].kind != kindStruct
		if copiesNonLiteral {
			return h.handle(a.from)
		}
	}
	return unknown()
}

// transactionsIn returns the transactions that some values are or hold. The search goes through at most depth levels
// of struct fields and context values, so depth 0 examines only the values themselves.
func (h *heap) transactionsIn(depth int, values ...valueSet) (found valueSet) {
	for _, a := range slices.Concat(values...) {
		isSession := a.kind == kindDerived && !a.isResultOfWrite()
		isContainer := a.kind == kindStruct || a.kind == kindContext
		switch {
		case a.kind == kindTx || isSession:
			if handle := h.handle(valueSet{a}); handle.allOf(kindTx) {
				found = join(found, handle)
			}
		case isContainer && depth > 0:
			if !h.isOverwritten(a) {
				found = join(found, h.transactionsIn(depth, a.from)) // a parent context or an original is no level deeper
			}
			for _, name := range slices.Sorted(maps.Keys(a.fields)) {
				found = join(found, h.transactionsIn(depth-1, h.field(a, name)))
			}
		}
	}
	return found
}

// holdsTx reports whether one of the values may run on a transaction. It does not search the fields of structs.
func (h *heap) holdsTx(values ...valueSet) bool { return h.transactionsAmong(values...) != nil }

// transactionsAmong returns the transactions on which the values themselves run.
func (h *heap) transactionsAmong(values ...valueSet) valueSet { return h.transactionsIn(0, values...) }

// wrappedTransactions returns the transactions among the operands from which a library builds a value.
// The search goes two structs deep, as in New(logged{traced{tx}}), and skips operands that are contexts.
func (h *heap) wrappedTransactions(parts []valueSet) valueSet {
	const wrapperDepth = 2
	return h.transactionsIn(wrapperDepth, slices.Concat(parts...).without(kindContext))
}
