package transaction

import "slices"

// A valueSet holds the abstract values that an expression may have.
type valueSet []*abstractValue

// maxValues bounds the size of a set. A larger set widens to unknown.
const maxValues = 12

func unknown() valueSet { return valueSet{{kind: kindUnknown}} }

func nilValue() valueSet { return valueSet{{kind: kindNil}} }

func pool() valueSet { return valueSet{{kind: kindPool}} }

func constant(text string) valueSet { return valueSet{{kind: kindConstant, text: text}} }

// join returns the union of two sets, and changes neither.
func join(v, w valueSet) valueSet {
	for _, a := range w {
		if !v.contains(a) {
			v = append(slices.Clip(v), a)
		}
	}
	if len(v) > maxValues {
		return unknown()
	}
	return v
}

func (v valueSet) contains(a *abstractValue) bool { return v.some(a.equal) }

// containsConstant reports whether a set has a constant with a text, of any type.
func (v valueSet) containsConstant(text string) bool {
	return v.some(func(a *abstractValue) bool { return a.kind == kindConstant && a.text == text })
}

// equal reports whether two sets have the same values: they have one size, and w adds nothing to v.
func (v valueSet) equal(w valueSet) bool { return len(v) == len(w) && len(join(v, w)) == len(v) }

// allOf reports whether a set has values, and only of one kind.
func (v valueSet) allOf(k kind) bool {
	return len(v) > 0 && v.every(func(a *abstractValue) bool { return a.kind == k })
}

func (v valueSet) someOf(k kind) bool {
	return v.some(func(a *abstractValue) bool { return a.kind == k })
}

func (v valueSet) some(is func(*abstractValue) bool) bool { return slices.ContainsFunc(v, is) }

func (v valueSet) every(is func(*abstractValue) bool) bool {
	return !v.some(func(a *abstractValue) bool { return !is(a) })
}

// filter returns a copy with the values that pass a test.
func (v valueSet) filter(keep func(*abstractValue) bool) valueSet {
	return slices.DeleteFunc(slices.Clone(v), func(a *abstractValue) bool { return !keep(a) })
}

func (v valueSet) without(k kind) valueSet {
	return v.filter(func(a *abstractValue) bool { return a.kind != k })
}

// flatMap joins the results of a function for each value. It skips nil, because a use of nil would panic.
// The result is never empty: it is unknown if no value is left.
func (v valueSet) flatMap(f func(*abstractValue) valueSet) (joined valueSet) {
	for _, a := range v {
		if a.kind != kindNil {
			joined = join(joined, f(a))
		}
	}
	if joined == nil {
		return unknown()
	}
	return joined
}

func (v valueSet) truth() (joined truth) {
	for _, a := range v {
		t := a.truth()
		joined.mayBeTrue = joined.mayBeTrue || t.mayBeTrue
		joined.mayBeFalse = joined.mayBeFalse || t.mayBeFalse
	}
	return joined
}

// isApartFrom reports whether a statement on v surely runs outside the transactions in other. That is so if each
// value of v is a connection pool, or is known to be a different transaction.
func (v valueSet) isApartFrom(other valueSet) bool {
	otherIsOwn := other.every((*abstractValue).isOwnTx)
	return v.every(func(a *abstractValue) bool {
		isAnotherTx := a.isOwnTx() && otherIsOwn && !other.contains(a)
		return a.isPool() || isAnotherTx
	})
}

// mayShareCallersTx reports whether v and the other handle could be the same transaction if a caller passed one. The run has
// so far assumed that v is a connection pool.
func (v valueSet) mayShareCallersTx(other valueSet) bool {
	if v.some((*abstractValue).mayBeCallersTx) {
		return true
	}
	// No caller can replace a value whose type is a pool, or a transaction that the run has begun or was lent.
	eitherIsFixed := v.allOf(kindPool) || other.every((*abstractValue).isOwnTx)
	return !eitherIsFixed
}

// inSavepoint reports whether a handle may be a savepoint, or be derived from one.
func (v valueSet) inSavepoint() bool {
	return v.some(func(a *abstractValue) bool {
		if a.savepoint {
			return true
		}
		return a.kind == kindDerived && a.from.inSavepoint()
	})
}
