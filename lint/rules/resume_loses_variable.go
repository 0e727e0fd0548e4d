package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// resumeLosesVariable reports a variable that a step of pavedroad/idempotency sets, and that a resumed attempt lacks.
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

// checkResumeLosesVariable reports the notes that package effects leaves on the call of a step.
func checkResumeLosesVariable(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		for _, step := range f.Sites {
			if id := step.Notes[note.FreshOuter]; id != "" {
				report(regeneratedID(step, id), link.High)
			}
			written, passedByPointer := step.Notes[note.WritesOuter], step.Notes[note.LendsOuter]
			switch {
			case written != "":
				report(lostVariable(step, "writes", written), link.High)
			case passedByPointer != "":
				report(lostVariable(step, "may write", passedByPointer), link.Low)
			}
		}
	}
}

// regeneratedID reports a random id that is generated outside a step, and used both in the step and after it.
func regeneratedID(step *link.Site, id string) evctl.Finding {
	finding := resumeLosesVariable.At(step.Pos, "%s uses the random %s in a step and after it, but a resumed attempt makes another", step.In.Name, id)
	finding.Subject, finding.Key = step.In.Subject(), id
	finding.Remedy = "make the id inside the first step that uses it, and return it in the result"
	return finding
}

// lostVariable reports a captured variable that a step writes, and that the code after the step reads.
func lostVariable(step *link.Site, verb, variable string) evctl.Finding {
	finding := resumeLosesVariable.At(step.Pos, "%s %s %s inside a step and reads it afterwards, but a resumed attempt skips the step", step.In.Name, verb, variable)
	finding.Subject, finding.Key = step.In.Subject(), variable
	finding.Remedy = "return the value in the step's result"
	return finding
}
