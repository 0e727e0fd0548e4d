package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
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

func checkReg001(s *target, v *verdict.Sheet) {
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
				v.Fail(at, "event type %s has no schema in the registry; register one under that name%s", event, s.run.Types.Advice(event))
			case s.run.Upstream[s.run.Types.Subject(event)] != "":
				v.PassRead(at, "registered upstream; the owner's repository answers for its compatibility")
			case subject.Mode != evctl.FullAll:
				v.Fail(at, "compatibility of %s is %s, want FULL_ALL", event, subject.Mode)
			default:
				judgeEventType(s, v, event, at)
			}
		}
	}
}

// judgeEventType passes a registered type unless another family has a finding about it.
func judgeEventType(s *target, v *verdict.Sheet, event string, at evctl.Position) {
	var faults []evctl.Finding
	var err error
	if s.run.EventFaults != nil {
		faults, err = s.run.EventFaults(event)
	}
	if err != nil {
		v.Inconclusive(at, "the versions of %s cannot be compared: %v", event, err)
	} else if len(faults) == 0 {
		v.PassRead(at, "registered with compatibility FULL_ALL")
	}
	for _, f := range faults {
		one := v.Fail(f.Position, "%s", f.Message).View(f.Rule)
		if one.Repeats = f.ID(); f.Waived() {
			one.Outcome, one.Waiver = verdict.Waived, f.Exception
		}
	}
}
