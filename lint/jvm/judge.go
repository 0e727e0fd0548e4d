package jvm

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
)

// A jvmJudge adds the JVM's rules and transactions to the common judge.
type jvmJudge struct {
	*judge.Judge
	*translation
	sites map[*flow.Call]*link.Site // a call without an effect has no site
}

// newJudge links a translated program.
func newJudge(t *translation, sources []*project.Source, minConfidence link.Confidence) *jvmJudge {
	j := &jvmJudge{translation: t, sites: map[*flow.Call]*link.Site{}}
	j.Judge = judge.New(judge.Code{Routines: t.routines, Outboxes: t.flow.Outboxes, Directives: directives(sources)}, j, minConfidence)
	for _, f := range slices.Concat(j.Funcs, j.Dependencies) {
		for _, s := range f.Sites {
			j.sites[j.call(s)] = s
		}
	}
	for _, r := range j.TooLong {
		t.flowRoutines[r].TooLong = true
	}
	return j
}

func (j *jvmJudge) routine(f *link.Func) *flow.Routine { return j.flowRoutines[j.Routine(f)] }

// call returns the call from which a site was made.
func (j *jvmJudge) call(s *link.Site) *flow.Call { return j.flowCalls[j.Call(s)] }

// callee returns the next routine in the call chain of an effect. The effect must be in a callee.
func (j *jvmJudge) callee(e *link.Effect) *flow.Routine { return j.routine(e.Next.Site.In) }

// anyCall reports whether a call in the call chain of an effect passes a test.
// The test also gets the called routine, which is nil for the library call at the end of the chain.
func (j *jvmJudge) anyCall(e *link.Effect, passes func(c *flow.Call, target *flow.Routine) bool) bool {
	for ; judge.IsInCallee(e); e = e.Next {
		if passes(j.call(e.Site), j.callee(e)) {
			return true
		}
	}
	return passes(j.call(e.Site), nil)
}

// Doubt implements [judge.Language]. The JVM has no doubts beyond the common ones.
func (*jvmJudge) Doubt(_, _ *link.Effect) string { return "" }

// run judges the program, and returns the findings. It must be called once, before Safe.
// The set isExtended holds the IDs of the findings that need an extended fact or rule.
func (j *jvmJudge) run() (findings []evctl.Finding, isExtended map[string]bool) {
	j.judgeDualWrites()
	established, extended := j.splitExtended()
	j.Findings = nil
	j.judgeExtendedRules()
	judge.NumberCalls(j.Findings)
	extended = append(extended, j.Findings...)
	isExtended = map[string]bool{}
	for _, f := range extended {
		isExtended[f.ID()] = true
	}
	findings = slices.Concat(established, extended)
	j.addMoves(findings)
	return append(j.Conclude(findings), j.directiveFaults()...), isExtended
}

// judgeDualWrites runs the rules on writes that go with a publish or an outbox row.
func (j *jvmJudge) judgeDualWrites() {
	j.judgeListeners()
	j.JudgePairs()
	j.judgeOutboxes()
	j.JudgeRest()
}

// judgeExtendedRules runs the rules whose findings are all extended. Each appends to j.Findings.
func (j *jvmJudge) judgeExtendedRules() {
	j.JudgeSweeps()
	j.judgeLostMessages()
	j.judgePayments()
}
