package dashboard

import (
	"slices"

	"github.com/evctl/evctl/contracts/standard"
)

// age ends the passes whose evidence has ended by a day. Failures stand.
func (s *Service) age(day Day) {
	ended := func(until Day) bool { return until != "" && until < day }
	steps := s.steps()
	why := func(until Day) string { return "the evidence ended on " + string(until) }
	s.Verdicts, s.Requirements, s.Operations = slices.Clone(s.Verdicts), slices.Clone(s.Requirements), slices.Clone(s.Operations)
	for i, v := range s.Verdicts {
		if v.Outcome == Pass && ended(v.Until) {
			s.Verdicts[i] = Verdict{Clause: v.Clause, Outcome: NotProven, Why: why(v.Until)}
		}
	}
	for i, r := range s.Requirements {
		if r.State == standard.Holds && ended(r.Until) {
			s.Requirements[i] = Requirement{Number: r.Number, State: standard.NotKnown}
			s.Findings = append(slices.Clip(s.Findings), Finding{Requirement: r.Number, State: standard.NotKnown, Cause: NotActed, Message: why(r.Until),
				Fix: "Renew the evidence, and run evctl report on the repository."})
		}
	}
	renew := Step{State: standard.NotKnown, Cause: NotActed}
	for i, o := range s.Operations {
		if o.State == standard.Holds && ended(o.Until) {
			renew.Message, renew.Operations, renew.Alone = why(o.Until), renew.Operations+1, renew.Alone+1
			s.Operations[i].State, s.Operations[i].Until = standard.NotKnown, ""
			if s.Mutating = s.Mutating.lessOne(); o.Money {
				s.Money = s.Money.lessOne()
			}
		}
	}
	if renew.Operations > 0 {
		s.Steps = append(slices.Clip(steps), renew)
	}
}

func (c *Coverage) lessOne() *Coverage {
	if c == nil {
		return nil
	}
	return &Coverage{max(0, c.Compliant-1), c.Total, c.Due}
}
