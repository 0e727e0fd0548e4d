package search

import "math"

// deps is the set of roots and decisions that a fact rests on. Elements from
// many on share one bit, which is never taken out again: sets grow too large
// at worst, which costs precision and no proof. It is no array, which the compiler
// would not keep in registers.
type deps struct{ a, b, c, d uint64 }

const many = 255

// all is the set of everything: the core of an outcome that rests on who knows what.
var all = deps{math.MaxUint64, math.MaxUint64, math.MaxUint64, math.MaxUint64}

func dep(i int) deps {
	bit := uint(min(i, many))
	return deps{1 << bit, 1 << (bit - 64), 1 << (bit - 128), 1 << (bit - 192)} // a shift out of range gives 0
}

func (d deps) or(e deps) deps { return deps{d.a | e.a, d.b | e.b, d.c | e.c, d.d | e.d} }

func (d deps) has(i int) bool { return d.covers(dep(i)) }

func (d deps) without(i int) deps {
	if i >= many {
		return d
	}
	e := dep(i)
	return deps{d.a &^ e.a, d.b &^ e.b, d.c &^ e.c, d.d &^ e.d}
}

// covers reports whether all of e is in d.
func (d deps) covers(e deps) bool { return d.or(e) == d }
