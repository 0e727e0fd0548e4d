package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
)

// Reg001 asks for a schema behind every published event type.
var Reg001 = evctl.Rule{
	ID:       "rfc/reg-001",
	Severity: evctl.Error,
	Aliases:  []string{"REG-001"},
	Doc: `A published event type has no registered schema, or its compatibility mode is not FULL_ALL.

Old consumers read new events, and during a replay new consumers read old events. Only FULL_ALL checks both directions
against every version. A mode such as BACKWARD allows changes that break running consumers.

Register one schema per event type, under the event type's name, and keep the default ` + "`compatibility: FULL_ALL`" + `.
A compat/ error or a contract/ finding about the type fails the clause too, and is reported once, by its own rule.

- Clause: REG-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, registry, configuration
- Confidence: exact`,
}

func checkReg001(s *service.Service, v *verdict.Sheet) {
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(s.Position("spec", "publishes"), "the service publishes no events")
	}
	for i, p := range s.Spec.Publishes {
		if len(p.Events) == 0 {
			v.On(p.Topic, s.MoneyMoving())
			v.Inconclusive(s.Position("spec", "publishes", i), "the contract lists no event types for %s", p.Topic)
		}
		for j, event := range p.Events {
			v.On(event, s.MoneyMoving())
			at := s.Position("spec", "publishes", i, "events", j)
			switch subject := s.Org.Subjects[event]; {
			case s.Org.Subjects == nil:
				v.NotConfigured(at, "no registry is configured")
			case subject.Versions == 0:
				v.Fail(at, "event type %s has no schema in the registry; register one under that name", event)
			case subject.Mode != evctl.FullAll:
				v.Fail(at, "compatibility of %s is %s, want FULL_ALL", event, subject.Mode)
			default:
				judgeEventType(s, v, event, at)
			}
		}
	}
}

// judgeEventType passes a registered type unless another family has a finding about it.
func judgeEventType(s *service.Service, v *verdict.Sheet, event string, at evctl.Position) {
	run, before := hidden.Of(s.Org), len(v.Verdicts)
	for _, findings := range []func(string) ([]evctl.Finding, error){run.Incompatible, run.Misread} {
		if findings == nil {
			continue
		}
		found, err := findings(event)
		if err != nil {
			v.Inconclusive(at, "the versions of %s cannot be compared: %v", event, err)
		}
		for _, f := range found {
			if one := v.Fail(f.Position, "%s", f.Message).View(f.Rule); f.Waived() {
				one.Outcome, one.Waiver = verdict.Waived, f.Exception
			}
		}
	}
	if len(v.Verdicts) == before {
		input.Read.Set(v.Pass(at, "registered with compatibility FULL_ALL"))
	}
}
