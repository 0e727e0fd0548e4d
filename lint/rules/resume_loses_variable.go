package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

var resumeLosesVariable = evctl.Rule{
	ID:       "lint/resume-loses-variable",
	Severity: evctl.Error,
	Doc: `The function of a step of pavedroad/idempotency writes an outer variable, which the handler reads after the step.

A resumed attempt gets the stored result of a ` + "`Step` or `Call`" + `, and the function does not run. The variable then keeps its
earlier value, so a refund may book 0. No test shows this while the first attempt succeeds.

Return the value in the step's result. The rule reads function literals and local variables. Confidence is low if the
step only passes on the address of a variable that already has a value.

The rule also reports a random id that is made before a step, and used both in the step and after it. Each attempt makes
another id, so make the id inside the step.`,
}

func checkResumeLosesVariable(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if id := s.Notes[note.FreshOuter]; id != "" {
				finding := resumeLosesVariable.At(s.Pos, "%s uses the random %s in a step and after it, but a resumed attempt makes another", f.Name, id)
				finding.Subject, finding.Key = f.Subject(), id
				finding.Remedy = "make the id inside the first step that uses it, and return it in the result"
				report(finding, link.High)
			}
			variable, verb, confidence := s.Notes[note.WritesOuter], "writes", link.High
			if variable == "" {
				variable, verb, confidence = s.Notes[note.LendsOuter], "may write", link.Low
			}
			if variable == "" {
				continue
			}
			finding := resumeLosesVariable.At(s.Pos, "%s %s %s inside a step and reads it afterwards, but a resumed attempt skips the step", f.Name, verb, variable)
			finding.Subject, finding.Key = f.Subject(), variable
			finding.Remedy = "return the value in the step's result"
			report(finding, confidence)
		}
	}
}
