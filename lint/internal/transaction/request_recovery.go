// This file finds the writes that a resumed attempt repeats. A handler skips such a write by a test:
//
//	if point, _ := idempotency.RecoveryPoint(ctx, nil); point == "" { debit(ctx) }

package transaction

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Repeat is a write that a resumed attempt makes again before a Checkpoint.
type Repeat struct {
	Position evctl.Position // in the handler
	Write    *link.Effect
}

// callsRecoveryPoint reports whether the call is idempotency.RecoveryPoint(ctx, state).
func (c call) callsRecoveryPoint() bool {
	return c.site != nil && c.pavedRole() == note.RolePoint && len(c.args) == 2
}

// readPoint returns the results of RecoveryPoint(ctx, state): the point and an error.
// Unless state is nil, the call decodes the saved state into it. The run does not follow that state, so the point
// then escapes: any later branch may depend on it.
func (s *requestState) readPoint(c call) []valueSet {
	s.point = &abstractValue{text: "recovery point"}
	state := c.args[1]
	if decodesState := !state.allOf(kindNil); decodesState {
		s.pointEscaped = true
	}
	return []valueSet{{s.point}, unknown()}
}

// usePoint records that the handler reads v, if v may be the result of RecoveryPoint. A read in a condition marks
// that condition. After a read anywhere else (cond is nil), the interpreter cannot tell which branches depend on the
// point.
func (s *requestState) usePoint(v valueSet, cond *condition) {
	mayBePoint := s.point != nil && v.contains(s.point)
	if !mayBePoint {
		return
	}
	if cond != nil {
		cond.testsPoint = true
	} else {
		s.pointEscaped = true
	}
}

// checkRepeat records an uncommitted write that every attempt makes before a recovery point.
func (s *requestState) checkRepeat(point call, top *frame) {
	if s.repeat != nil || !s.hasWritten() {
		return
	}
	write := s.firstWrite()
	mayOnlyRead := write.effect.MayWrite() // the effect is a possible write, and no certain one
	if write.guarded || mayOnlyRead {
		return
	}
	s.repeat = &Repeat{Position: positionInHandler(point, top), Write: write.effect}
}
