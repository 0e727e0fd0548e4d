package conformance

import (
	"fmt"
	"io"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/escape"
	"github.com/evctl/evctl/internal/output"
)

// JUnit writes a suite for each service and a case for each verdict. What fails
// or cannot be judged is a failure if its severity is error; what is waived,
// not applicable or not configured is skipped, and so is what could not be
// judged otherwise: it must not look like a pass.
func JUnit(w io.Writer, r *Report, style Style) error {
	var suites []output.Suite
	for _, s := range r.Services {
		suite := output.Suite{Name: escape.Line(s.Name)}
		for _, c := range r.Clauses {
			for _, v := range c.Verdicts {
				if v.Service == s.Name {
					suite.Cases = append(suite.Cases, junitCase(v, style))
				}
			}
		}
		suites = append(suites, suite)
	}
	return output.JUnit(w, "evctl rfc", suites)
}

func junitCase(v verdict.Verdict, style Style) output.Case {
	c := output.Case{Class: v.Rule, Name: escape.Line(v.Clause + " " + about(v))}
	text := escape.Line(fmt.Sprintf("%s: %s", place(v.Position, style), said(v)))
	switch {
	case v.Outcome == verdict.Error:
		c.Error = &output.Outcome{Message: text}
	case v.Outcome == verdict.Fail && v.Severity >= evctl.Error, v.Outcome == verdict.Inconclusive && v.Severity >= evctl.Error:
		c.Failure = &output.Outcome{Message: text}
	case v.Outcome == verdict.Pass || v.Outcome == verdict.Warn || v.Outcome == verdict.Fail:
		c.Output = string(v.Outcome) + ": " + text
	default:
		c.Skipped = &output.Outcome{Message: string(v.Outcome) + ": " + text}
	}
	return c
}
