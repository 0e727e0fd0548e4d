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
	tested     valueSet // the errors and the results of writes that the condition reads
	sentinel   string   // the error variable in the condition, such as ErrNoFunds; "" if there is none
	testsPoint bool     // the condition reads the result of RecoveryPoint
}

// observe adds the value of a subexpression. Outside a condition, c is nil.
func (c *condition) observe(n *wiring.Node, v valueSet) {
	if c == nil {
		return
	}
	switch {
	case n.Op == wiring.Error: // ErrNoFunds in errors.Is(err, ErrNoFunds)
		c.sentinel = v[0].text
	case v.some((*abstractValue).knowsPriorWrite): // err
		c.tested = append(c.tested, v...)
	}
}

// errors returns the tested values. For a test such as errors.Is(err, ErrNoFunds), the result
// is narrowed to that sentinel if the sentinel is among the values.
func (c *condition) errors() valueSet {
	if c.sentinel == "" {
		return c.tested
	}
	matching := c.tested.filter(func(a *abstractValue) bool { return a.knowsPriorWrite() && a.text == c.sentinel })
	if len(matching) == 0 {
		return c.tested
	}
	return matching
}

// enterErrorArm resets the request's writes to the state in which the tested errors arose. Two facts change: the
// first write in the transaction, and the late write, which is the first uncommitted write after a recovery point.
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

// correctFirstWrite forgets the first write if all tested errors arose before any write had succeeded. Examples are
// an insert that failed, and an update that matched no row.
func (s *requestState) correctFirstWrite(tested valueSet) (restore func()) {
	followsWrite := func(a *abstractValue) bool { return a.knowsPriorWrite() && a.priorWrite != s.noWrite }
	if len(tested) == 0 || tested.some(followsWrite) {
		return func() {}
	}
	restore = s.restorer(firstWriteCell)
	s.set(firstWriteCell, nilValue())
	return restore
}

// correctLateWrite corrects the late write for an error arm. After a call, the heap has only the state of the
// callee's successful paths. So the late write is set if the callee wrote and then failed, and is cleared if the
// error shows that the write did not happen.
func (s *requestState) correctLateWrite(tested valueSet) (restore func()) {
	if !s.mayBeTrue(pastPointCell) {
		return func() {}
	}
	restore = s.restorer(lateWriteCell)
	late := s.lateWrite()
	excludesLate := func(a *abstractValue) bool { return s.excludes(a, late) }
	if i := slices.IndexFunc(tested, followsLateWriteOfCallee); i >= 0 {
		s.set(lateWriteCell, valueSet{tested[i]}) // the error holds that write as its priorWrite, as a writeMarker does
	} else if late != nil && tested.some(excludesLate) {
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
	return write != nil && write.afterPoint && write.isInsideCall(originOf(err))
}

// excludes reports whether an error means that a write has not happened:
//
//	_, err := tx.Exec(insert) // the statement has failed, and no other write precedes it
//	err := save(ctx)          // save has failed, and makes the write only on its successful paths
func (s *requestState) excludes(err *abstractValue, write *use) bool {
	if isOfStatement := err.kind == kindDerived; isOfStatement { // see run.write
		return err.priorWrite == s.noWrite
	}
	return write.isInsideCall(originOf(err))
}

// originOf returns the outermost finished call in which an error was made, or nil.
func originOf(err *abstractValue) (outermost *frame) {
	for f := err.frame; f != nil && f.finished; f = f.caller {
		outermost = f
	}
	return outermost
}

// isInsideCall reports whether a use happened during the call that a frame stands for.
func (u *use) isInsideCall(f *frame) bool { return u.effectIn[f] != nil }
