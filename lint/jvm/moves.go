package jvm

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/link"
)

// addMoves lets the numbered findings about publishes keep their records after a move across the commit.
func (j *jvmJudge) addMoves(found []evctl.Finding) {
	publishes := map[evctl.Position]*link.Effect{}
	for _, f := range j.Funcs {
		for _, e := range judge.EffectsOf(f, judge.IsPublish) {
			if publishes[e.Site.Pos] == nil {
				publishes[e.Site.Pos] = e
			}
		}
	}
	var calls []codefacts.PublishingCall
	callsOf := map[string]int{} // by subject
	for i, f := range found {
		publish := publishes[f.Position]
		if publish == nil || codefacts.OppositeRule(f.Rule) == "" {
			continue
		}
		call := codefacts.PublishingCall{Finding: &found[i], Subjects: []string{f.Subject}}
		for e := publish; e != nil; e = e.Next {
			call.Labels = append(call.Labels, j.CallName(e.Site))
		}
		if r := j.routine(publish.Site.In); r.AfterCommit { // a listener takes the send over from the method that raises its event
			if raise := j.causeOf(r).raise; raise != nil {
				call.Subjects = append(call.Subjects, subject(j.routine(raise.In)))
			}
		}
		calls = append(calls, call)
		callsOf[f.Subject]++
	}
	codefacts.AddMoves(calls)
	// The base branch has no classes, so the gate cannot tell a moved call from an added one.
	// A waiver for a whole method therefore follows only the method's single call.
	for _, call := range calls {
		if callsOf[call.Subject] > 1 {
			call.FormerRule = ""
		}
	}
}
