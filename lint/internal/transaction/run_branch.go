// This file interprets branches, and refines variables by the path condition.

package transaction

import "github.com/evctl/evctl/lint/internal/wiring"

// branch runs the arms that the condition allows, and reports whether any continues.
func (r *run) branch(n *wiring.Node) bool {
	test := n.Condition()
	c := &condition{}
	r.top.condition = c // c collects the errors and the recovery point that the test reads
	possible := r.evaluate(test).truth()
	r.top.condition = nil

	armFor := func(result bool, body *wiring.Node) arm {
		return func() bool {
			r.refine(test, result)
			if isErrorArm(test, result) { // no effect unless c has an error
				restore := r.request.enterErrorArm(c)
				defer restore()
			}
			return r.statement(body)
		}
	}
	var arms []arm
	if possible.mayBeTrue {
		arms = append(arms, armFor(true, n.Then()))
	}
	if possible.mayBeFalse {
		arms = append(arms, armFor(false, n.Else()))
	}
	if c.testsPoint {
		return r.branchOnRecoveryPoint(arms)
	}
	return r.either(arms...)
}

// isErrorArm reports whether a result of a test leads to the arm that handles the tested error. That is the first arm
// of if err != nil, and the second arm of a negated test such as if !errors.Is(err, ErrNoFunds).
func isErrorArm(test *wiring.Node, result bool) bool {
	if test.Name == "!" {
		return !result
	}
	return result
}

// branchOnRecoveryPoint runs the arms of a branch that tests the result of RecoveryPoint. Writes in the arms
// are guarded: a resumed attempt may skip them. The code after the branch stays guarded if an arm
// does not continue, or if no arm runs a database statement, since such an arm may set a flag:
//
//	if point == "" { debit(ctx) }  // guards only debit
//	if point != "" { return }      // guards the rest
//	if point != "" { skip = true } // may guard the rest
func (r *run) branchOnRecoveryPoint(arms []arm) bool {
	before := r.request.get(guardedCell)
	r.request.set(guardedCell, constant(trueText))
	allContinue := true
	for i, runArm := range arms { // wrap each arm, to see whether it continues
		arms[i] = func() bool {
			continues := runArm()
			allContinue = allContinue && continues
			return continues
		}
	}
	usesBefore := len(r.uses)
	continues := r.either(arms...)
	ranStatement := len(r.uses) > usesBefore
	if allContinue && ranStatement {
		r.request.set(guardedCell, before) // the guard ends with the branch
	}
	return continues
}

// refine removes the values of variables that the result of a test excludes.
func (r *run) refine(test *wiring.Node, result bool) {
	if test.Op == wiring.Var {
		r.refineVariable(test, result)
		return
	}
	if test.Op != wiring.Operator {
		return
	}
	switch test.Name {
	case wiring.NotNil:
		r.refine(test.Operand(), result)
	case "!":
		r.refine(test.Operand(), !result)
	case "||":
		left, right := test.Operands()
		if !result { // both operands are false; a true result tells nothing about either
			r.refine(left, false)
			r.refine(right, false)
		}
	case "&&":
		left, right := test.Operands()
		if result { // both operands are true
			r.refine(left, true)
			r.refine(right, true)
		} else {
			r.refineFailedConjunction(left, right)
		}
	}
}

// refineFailedConjunction handles left && right with the result false. If right tests a field that is surely not
// nil, left must be false. The code that sqlc generates has such a test: stmt != nil && q.tx != nil.
func (r *run) refineFailedConjunction(left, right *wiring.Node) {
	testsField := right.Name == wiring.NotNil && right.Operand().Op == wiring.Field
	if !testsField {
		return
	}
	possible := r.evaluate(right).truth()
	if !possible.mayBeFalse {
		r.refine(left, false)
	}
}

// refineVariable keeps the values of a variable that agree with a test. For a pointer or an interface, false means nil.
func (r *run) refineVariable(variable *wiring.Node, result bool) {
	c, defined := r.variable(variable.Name)
	if !defined {
		return
	}
	falseMeansNil := variable.Sort != wiring.Data
	if !result && falseMeansNil {
		r.set(c, nilValue())
		return
	}
	kept := r.cells[c].filter(func(a *abstractValue) bool { return a.truth().allows(result) })
	if len(kept) > 0 && len(kept) < len(r.cells[c]) { // a variable must keep at least one value
		r.set(c, kept)
	}
}
