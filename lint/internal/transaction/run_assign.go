// This file interprets assignments.

package transaction

import (
	"github.com/evctl/evctl/lint/internal/wiring"
)

// assign interprets target = v. An assignment to a variable that the run has not defined is ignored.
func (r *run) assign(target *wiring.Node, v valueSet) {
	switch target.Op {
	case wiring.Var:
		if c, defined := r.variable(target.Name); defined {
			r.set(c, v)
		}
	case wiring.Global:
		r.set(cell{r.globals, target.Name}, v)
	case wiring.Field:
		r.assignField(target, v)
	case wiring.Opaque: // *p = v, or list[i] = v
		r.assignIndirectly(target)
	}
}

// assignField interprets x.f = v. If x has one possible value, v replaces the field's values (a strong
// update). Otherwise v is added to them (a weak update).
func (r *run) assignField(target *wiring.Node, v valueSet) {
	owners := r.evaluate(target.Owner())
	for _, owner := range owners {
		switch owner.kind {
		case kindStruct, kindExternal:
			isWeakUpdate := len(owners) > 1
			r.updateField(owner, target.Name, v, isWeakUpdate)
		case kindUnknown: // the next read creates a new unknown value
			delete(owner.fields, target.Name)
		case kindDerived: // session.Statement.ConnPool = tx
			mayHoldHandle := target.Sort != wiring.Data
			if mayHoldHandle && r.isHandle(v) {
				r.set(cell{sessionOf(owner), boundTxCell}, v)
			}
		}
	}
}

// updateField assigns v to a field. With keepOld, the field may also still have its former values.
func (r *run) updateField(owner *abstractValue, name string, v valueSet, keepOld bool) {
	old := r.field(owner, name)
	if owner.fields[name] == nil {
		owner.fields[name] = old // so that transactionsIn finds the field
	}
	var kept valueSet
	if keepOld {
		kept = old
	}
	r.set(cell{owner, name}, join(kept, v))
}

// isHandle reports whether a value may be a transaction, or surely is a pool.
func (r *run) isHandle(v valueSet) bool { return r.holdsTx(v) || v.allOf(kindPool) }

// sessionOf returns the start of a chain of fields of a library's value: s for s.Statement.
func sessionOf(a *abstractValue) *abstractValue {
	for a.isLibraryField() {
		a = a.from[0]
	}
	return a
}

// isLibraryField reports whether a value is a named field of exactly one value of a library, which is a.from[0].
func (a *abstractValue) isLibraryField() bool {
	return a.kind == kindDerived && a.text != "" && len(a.from) == 1
}

// assignIndirectly interprets an assignment through a pointer or to an element.
// After *p = v, the fields of the struct are unknown.
func (r *run) assignIndirectly(target *wiring.Node) {
	operands := r.evaluateList(target.Kids)
	if isDereference := len(operands) == 1; !isDereference { // list[i] has two operands
		return
	}
	for _, a := range operands[0] {
		if a.kind != kindStruct {
			continue
		}
		r.set(cell{a, overwrittenCell}, constant(trueText))
		for name := range a.fields { // updateField lists each assigned field here
			r.set(cell{a, name}, unknown())
		}
	}
}
