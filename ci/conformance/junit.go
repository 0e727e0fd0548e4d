package conformance

import (
	"fmt"
	"io"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
)

// JUnit writes a suite for each service and a case for each requirement,
// operation and verdict. What fails
// or cannot be judged is a failure if its severity is error; what is waived,
// not applicable or not configured is skipped, and so is what could not be
// judged otherwise: it must not look like a pass.
func JUnit(w io.Writer, r *Report, style Style) error {
	var suites []output.Suite
	for _, s := range standings(r) {
		suite := output.Suite{Name: escape.Line(s.Name)}
		for _, row := range s.Rows() {
			suite.Cases = append(suite.Cases, junitRow(row))
		}
		for _, v := range s.verdicts {
			suite.Cases = append(suite.Cases, junitCase(v, style))
		}
		suites = append(suites, suite)
	}
	return output.JUnit(w, "evctl rfc", suites)
}

// junitRow passes only what holds. A failure that does not fail the run is skipped.
func junitRow(r row) output.Case {
	c := output.Case{Class: "requirements", Name: escape.Line(r.Name)}
	text := escape.Line(strings.TrimSuffix(state(r.Status)+": "+next(r.Status), ": "))
	switch {
	case r.State == standard.Holds:
		c.Output = text
	case r.State == standard.Fails && !r.Waived && r.Verdict.Severity >= evctl.Error:
		c.Failure = &output.Outcome{Message: text}
	default:
		c.Skipped = &output.Outcome{Message: text}
	}
	return c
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
		c.Output = outcome(v) + ": " + text
	default:
		c.Skipped = &output.Outcome{Message: outcome(v) + ": " + text}
	}
	return c
}
