package servicecheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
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

// isRevealed reports whether a failure comes with the repair of a known finding, and the base
// branch misses the same duty without reporting it.
// The cause is the lint finding that v restates, if any; old holds the base branch's findings.
func (c checker) isRevealed(v verdict.Verdict, cause evctl.Finding, old []evctl.Finding, base, head contracts.Service) bool {
	switch cause.Rule { // these duties of an outbox lose no event
	case "lint/event-not-validated":
		isRepair := isPartOfRepair(v, base, head) || c.replacesUndecidedPublish(cause, old)
		return isRepair && !base.ValidatesEvents && !limitsEventsInSQL(base)
	case "lint/outbox-never-emptied":
		return !base.HasRelay && len(outboxRepairs(base, head)) > 0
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

// outboxRepairs returns the base branch's failures of the outbox clauses, such as dual writes, that the change removes.
func outboxRepairs(base, head contracts.Service) []verdict.Verdict {
	isOther := func(v verdict.Verdict) bool { return !fails(v) || !strings.HasPrefix(v.Clause, "OBX-") }
	before := slices.DeleteFunc(slices.Clone(base.Verdicts), isOther)
	after := slices.DeleteFunc(slices.Clone(head.Verdicts), isOther)
	if len(after) >= len(before) { // a finding that moves to another function is not repaired
		return nil
	}
	for _, now := range after {
		isSame := func(was verdict.Verdict) bool { return was.Clause == now.Clause && was.Item == now.Item }
		if i := slices.IndexFunc(before, isSame); i >= 0 {
			before = slices.Delete(before, i, i+1)
		}
	}
	return before
}

// isPartOfRepair reports whether the outbox insert of a failure belongs to a repair.
// Verdicts have no call graph, so a repaired function without an insert is taken to call one function
// that has one. If there are more such functions than repairs, none of them counts.
func isPartOfRepair(insert verdict.Verdict, base, head contracts.Service) bool {
	inserters := map[string]bool{}
	for _, v := range head.Verdicts {
		if fails(v) && v.Clause == insert.Clause && v.Repeats != "" {
			inserters[v.Item] = true
		}
	}
	for _, was := range base.Verdicts {
		if fails(was) && was.Clause == insert.Clause && was.Item != insert.Item { // not new
			delete(inserters, was.Item)
		}
	}
	callees, callers := maps.Clone(inserters), 0
	for _, repair := range outboxRepairs(base, head) {
		delete(callees, repair.Item)
		if !inserters[repair.Item] {
			callers++
		}
	}
	return !callees[insert.Item] || len(callees) <= callers
}

// replacesUndecidedPublish reports whether the function of an outbox insert loses a call that may have been a dual write.
func (c checker) replacesUndecidedPublish(insert evctl.Finding, old []evctl.Finding) bool {
	paths := []string{codefacts.PublishQuestion, "lint/dual-write", "lint/publish-in-tx"} // an error of low confidence has its rule as the path
	current := c.codeFindings()
	return slices.ContainsFunc(old, func(was evctl.Finding) bool {
		_, remains := current[was.ID()]
		isDoubt := was.Rule == "lint/undecided" && slices.Contains(paths, was.Path)
		return isDoubt && was.Subject == insert.Subject && !remains
	})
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
