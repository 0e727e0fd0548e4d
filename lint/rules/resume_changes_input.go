package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/resume"
	"github.com/evctl/evctl/lint/link"
)

// resumeChangesInput reports a step of pavedroad/idempotency whose input differs in a resumed attempt.
var resumeChangesInput = evctl.Rule{
	ID:       "lint/resume-changes-input",
	Severity: evctl.Warning,
	Doc: `A step of pavedroad/idempotency depends on a value that a resumed attempt may not get again.

A resumed attempt enters the handler at the top. The resolver's request lacks most headers and the values of the context,
and a second read sees what the earlier steps wrote. A refund may then go to no account, or book 0.

Read such a value in the first step, return it in the result, and use only that result in
[later steps](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md#calls-to-other-services).
Move a check of funds or rights into the first step too. Return the caller's id, and never credentials.

The rule reports these sources if they decide whether any step runs, or if they reach a step after the first,
any ` + "`Call`" + `, or a statement through ` + "`Tx`" + ` after the steps:

- A header that is not stored, a cookie, basic authentication or the client's address. The stored headers are ` + "`Content-Type`" + `,
  ` + "`Content-Encoding`, `Accept`, `Accept-Language`, `Traceparent` and `Idempotency-Key`" + `.
- A value of the request's context, or of the context of gin or echo.
- A read outside any step, from a database, a cache or another service. A call that lint cannot follow counts as a read if it takes a context.
- The order of a loop over a map.
- A number or a time that does not come from a constant, the stored request or a step's result. Examples are a fee in a field of the
  service or in the environment, and the clock. A package variable counts as a constant if only its declaration sets it, from constants.

The method, the URL, the body, ` + "`Tenant`, `DerivedKey`, `Version`" + ` and the results of steps are safe. So are logging, metrics and tracing.
A step may read a database or a service, create a time or an id, and return a configured number in its result.
A handler with a finding is not counted as safe.

The rule does not follow strings and timeouts from the configuration, or a library that is given the whole request or configuration.
It also reports a value that your middleware puts into the context of the resolver's request. Ignore that finding with a reason.`,
}

func checkResumeChangesInput(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, h := range proofsOf(p).handlers {
		if h.steps.Incomplete {
			p.Answers = append(p.Answers, link.Answer{Question: link.HandlerQuestion, Position: h.Pos, Subject: h.Subject(),
				Reason: h.Name + " is too large to follow the inputs of its steps", Remedy: "split the handler into smaller operations"})
		}
		for _, in := range h.steps.Inputs {
			step := describeStep(in)
			use := "uses " + in.Text + " in " + step
			if in.Decides {
				use = "runs " + step + " depending on " + in.Text
			}
			why, remedy := explainInput(in)
			finding := resumeChangesInput.At(in.Call, "%s %s, but %s", h.Name, use, why)
			finding.Subject, finding.Path, finding.Key, finding.Remedy = h.Subject(), in.Step, in.Text, remedy
			if in.Position.File != "" {
				finding.Related = []evctl.Related{{Position: in.Position, Message: "the value comes from here"}}
			}
			report(finding, link.High)
		}
	}
}

func describeStep(in resume.Input) string {
	switch {
	case in.Final: // a statement after the last step uses the input
		return "the transaction after its steps"
	case in.Step != "":
		return "the step " + in.Step
	}
	return "a step"
}

// explainInput says why an input differs, and what to do.
func explainInput(in resume.Input) (why, remedy string) {
	switch {
	case in.Decides: // the input decides whether the step runs
		remedy = "make the decision in the first step, and return it in the result"
	case in.First: // no earlier step exists that could read the value
		remedy = "add a Step before the Call, and return the value in its result"
	default:
		remedy = "read the value in the first step, and return it in the result"
	}
	switch in.Kind {
	case resume.MapOrder:
		return "a resumed attempt gets another order", "loop over the sorted keys"
	case resume.Read:
		return "a resumed attempt may read another value", remedy
	}
	return "the resolver resumes without that input", remedy
}
