package jvm

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file tells the findings that need an extended call (flow.Call.Extended) from the established ones.
// The established findings are those of the program without its extended calls. So an extended call
// cannot move such a finding, or change its rule or its fingerprint.

// splitExtended numbers the findings, and sets apart those that need an extended call.
func (j *judge) splitExtended() (established, extended []evctl.Finding) {
	if !hasExtendedCalls(j.flow) {
		numberCalls(j.findings)
		return j.findings, nil
	}
	plain := newJudge(summarizeCalls(j.flow, func(c *flow.Call) bool { return !c.Extended }), nil, j.minConfidence)
	plain.judgeDualWrites()
	numberCalls(plain.findings)
	established = withoutSettled(plain.findings, j.findings)
	covered := plain.coveredCalls(established)
	extended = slices.DeleteFunc(slices.Clone(j.findings), func(f evctl.Finding) bool { return covered[f.Position] })
	numberCalls(extended, established...)
	j.Answers = slices.DeleteFunc(j.Answers, func(a link.Answer) bool { return a.Safe && hasFindingAt(established, a.Position) })
	return established, extended
}

// withoutSettled drops the undecided findings whose calls are no longer undecided among the later findings.
func withoutSettled(found, later []evctl.Finding) []evctl.Finding {
	undecided := slices.DeleteFunc(slices.Clone(later), isDecided)
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return !isDecided(f) && !hasFindingAt(undecided, f.Position) })
}

// coveredCalls returns the positions of some findings, and the calls on the way to the publishes that they show to be wrong.
func (j *judge) coveredCalls(found []evctl.Finding) map[evctl.Position]bool {
	covered, isWrong := map[evctl.Position]bool{}, map[evctl.Position]bool{}
	for _, f := range found {
		covered[f.Position], isWrong[f.Position] = true, isDecided(f)
	}
	for _, f := range j.Program.Funcs {
		for _, publish := range effectsOf(f, isPublish) {
			for e := publish; e != nil && isWrong[publish.Site.Pos]; e = e.Next {
				covered[e.Site.Pos] = true
			}
		}
	}
	return covered
}

func hasExtendedCalls(p *flow.Program) bool {
	return slices.ContainsFunc(p.Routines, func(r *flow.Routine) bool {
		return slices.ContainsFunc(r.Calls, func(c *flow.Call) bool { return c.Extended })
	})
}

func isDecided(f evctl.Finding) bool { return f.Rule != rules.Undecided.ID }

func hasFindingAt(found []evctl.Finding, at evctl.Position) bool {
	return slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Position == at })
}
