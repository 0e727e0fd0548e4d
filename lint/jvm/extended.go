package jvm

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
)

// This file tells the findings that need an extended call (flow.Call.Extended) from the established ones.
// The established findings are those of the program without its extended calls. So an extended call
// cannot move such a finding, or change its rule or its fingerprint.

// splitExtended numbers the findings, and sets apart those that need an extended call.
func (j *jvmJudge) splitExtended() (established, extended []evctl.Finding) {
	if !hasExtendedCalls(j.flow) {
		judge.NumberCalls(j.Findings)
		return j.Findings, nil
	}
	plain := newJudge(translate(j.flow, func(c *flow.Call) bool { return !c.Extended }), nil, j.MinConfidence)
	plain.judgeDualWrites()
	judge.NumberCalls(plain.Findings)
	established = withoutSettled(plain.Findings, j.Findings)
	covered := plain.coveredCalls(established)
	extended = slices.DeleteFunc(slices.Clone(j.Findings), func(f evctl.Finding) bool { return covered[f.Position] })
	judge.NumberCalls(extended, established...)
	j.Answers = slices.DeleteFunc(j.Answers, func(a link.Answer) bool { return a.Safe && hasFindingAt(established, a.Position) })
	return established, extended
}

// withoutSettled drops the undecided findings whose calls are no longer undecided among the later findings.
func withoutSettled(found, later []evctl.Finding) []evctl.Finding {
	undecided := slices.DeleteFunc(slices.Clone(later), judge.IsDecided)
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return !judge.IsDecided(f) && !hasFindingAt(undecided, f.Position) })
}

// coveredCalls returns the positions of some findings, and the calls on the way to the publishes that they show to be wrong.
func (j *jvmJudge) coveredCalls(found []evctl.Finding) map[evctl.Position]bool {
	covered, isWrong := map[evctl.Position]bool{}, map[evctl.Position]bool{}
	for _, f := range found {
		covered[f.Position], isWrong[f.Position] = true, judge.IsDecided(f)
	}
	for _, f := range j.Funcs {
		for _, publish := range judge.EffectsOf(f, judge.IsPublish) {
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

func hasFindingAt(found []evctl.Finding, at evctl.Position) bool {
	return slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Position == at })
}
