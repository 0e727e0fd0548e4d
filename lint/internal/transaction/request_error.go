// This file corrects the request's writes inside the arm of a branch that tests an error.
// A refusal there follows no write if the only write has failed:
//
//	if _, err := tx.Exec(insert); err != nil { http.Error(w, "exists", 409) }

package transaction

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A condition collects the errors and the results of writes that a branch tests.
type condition struct {
	tested     valueSet
	sentinel   string // the error with which the condition compares them
	testsPoint bool   // the condition reads the result of RecoveryPoint
}

// observe adds the value of a subexpression. Outside a condition, c is nil.
func (c *condition) observe(n *wiring.Node, v valueSet) {
	switch {
	case c == nil:
	case n.Op == wiring.Error:
		c.sentinel = v[0].text
	case v.some((*abstractValue).knowsPriorWrite):
		c.tested = append(c.tested, v...)
	}
}

// errors returns the tested values. For a test such as errors.Is(err, ErrNoFunds), the result
// is narrowed to that sentinel if the sentinel is among the values.
func (c *condition) errors() valueSet {
	matching := c.tested.filter(func(a *abstractValue) bool { return a.knowsPriorWrite() && a.text == c.sentinel })
	if len(matching) == 0 || c.sentinel == "" {
		return c.tested
	}
	return matching
}

// enterErrorArm sets the first write and the late write to the state in which the tested errors arose.
// The caller calls restore at the end of the arm, which joins the former state in again.
func (s *requestState) enterErrorArm(c *condition) (restore func()) {
	tested := c.errors()
	restoreLate := s.correctLateWrite(tested)
	restoreFirst := s.correctFirstWrite(tested)
	return func() {
		restoreFirst()
		restoreLate()
	}
}

// correctFirstWrite takes back the first write if no tested error follows
// a write, as after an insert that failed or an update of no row.
func (s *requestState) correctFirstWrite(tested valueSet) (restore func()) {
	followsWrite := func(a *abstractValue) bool { return a.knowsPriorWrite() && a.priorWrite != s.noWrite }
	if len(tested) == 0 || tested.some(followsWrite) {
		return func() {}
	}
	restore = s.restorer(firstWriteCell)
	s.set(firstWriteCell, nilValue())
	return restore
}

// correctLateWrite corrects the write after a recovery point. After a call, the heap has the state of the
// callee's successful paths. Only the error's priorWrite tells which write came before a failure.
func (s *requestState) correctLateWrite(tested valueSet) (restore func()) {
	if !s.mayBeTrue(pastPointCell) {
		return func() {}
	}
	restore = s.restorer(lateWriteCell)
	late := s.lateWrite()
	excludesLate := func(a *abstractValue) bool { return late != nil && s.excludes(a, late) }
	if i := slices.IndexFunc(tested, followsLateWriteOfCallee); i >= 0 {
		s.set(lateWriteCell, valueSet{tested[i]})
	} else if tested.some(excludesLate) {
		s.set(lateWriteCell, nilValue())
	}
	return restore
}

// restorer returns a function that joins the present value of a cell into its later value.
func (s *requestState) restorer(name requestCell) func() {
	old := s.get(name)
	return func() { s.set(name, join(old, s.get(name))) }
}

// followsLateWriteOfCallee reports whether a callee made an error after its own late write.
func followsLateWriteOfCallee(err *abstractValue) bool {
	write := err.priorWrite
	return write != nil && write.afterPoint && write.effectIn[originOf(err)] != nil
}

// excludes reports whether an error means that a write has not happened. Either the error is the result
// of the request's first write, or the error comes from the call that makes the write when it succeeds.
func (s *requestState) excludes(err *abstractValue, write *use) bool {
	if isResultOfWrite := err.kind == kindDerived; isResultOfWrite {
		return err.priorWrite == s.noWrite
	}
	return write.effectIn[originOf(err)] != nil
}

// originOf returns the outermost finished call in which an error was made, or nil.
func originOf(err *abstractValue) (outermost *frame) {
	for f := err.frame; f != nil && f.finished; f = f.caller {
		outermost = f
	}
	return outermost
}
