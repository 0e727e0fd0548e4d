package servicecheck

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// prerequisites returns the clauses whose failure hides a failure of the given clause.
func prerequisites(clause string) []string {
	switch clause {
	case "KEY-002", "KEY-004", "KEY-005", "KEY-006", "OBS-001":
		return []string{"KEY-001"}
	case "REC-001", "REC-002", "REC-013":
		return []string{"KEY-001", "REC-005", "REC-010"}
	case "CON-002": // an early commit of the offset hides the lack of an inbox
		return []string{"CON-002"}
	case "CON-004":
		return []string{"CON-003"}
	}
	return nil
}

// isRevealed reports whether the base branch misses the duty of a failure too, without reporting it.
// The cause is the lint finding that v restates, if any.
func (c checker) isRevealed(v verdict.Verdict, cause evctl.Finding, base, head contracts.Service) bool {
	switch cause.Rule { // these duties of an outbox lose no event
	case "lint/event-not-validated":
		return !base.ValidatesEvents && !limitsEventsInSQL(base)
	case "lint/outbox-never-emptied":
		return !base.HasRelay
	}
	for _, was := range base.Verdicts {
		if was.Clause == "OBX-001" && isFixed(was, head) && c.repeatedPublish(cause, was) {
			return true
		}
		sameItem := v.Item == was.Item || v.Item == ""
		if sameItem && slices.Contains(prerequisites(v.Clause), was.Clause) && isFixed(was, head) {
			return !keeps(base, v)
		}
	}
	return false
}

// isFixed reports whether a verdict of the base branch is a failure that the change removes.
func isFixed(was verdict.Verdict, head contracts.Service) bool {
	return fails(was) && !slices.ContainsFunc(head.Verdicts, func(now verdict.Verdict) bool {
		return fails(now) && now.Clause == was.Clause && now.Item == was.Item && now.Views == was.Views
	})
}

func fails(v verdict.Verdict) bool { return v.Outcome == verdict.Fail || v.Outcome == verdict.Waived }

// keeps reports whether a service keeps the clause of v for the item of v.
func keeps(s contracts.Service, v verdict.Verdict) bool {
	return slices.ContainsFunc(s.Verdicts, func(was verdict.Verdict) bool {
		holds := was.Outcome == verdict.Pass || was.Outcome == verdict.Warn
		overlaps := was.Item == v.Item || was.Item == "" || v.Item == ""
		return was.Clause == v.Clause && holds && overlaps
	})
}

// limitsEventsInSQL reports whether a constraint passes REG-003. Any other pass points at the contract.
func limitsEventsInSQL(s contracts.Service) bool {
	return slices.ContainsFunc(s.Verdicts, func(v verdict.Verdict) bool {
		return v.Clause == "REG-003" && v.Outcome == verdict.Pass && v.Position.File != s.File
	})
}
