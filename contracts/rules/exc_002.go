package rules

import (
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/verdict"
)

// Exc002 asks for decisions in time.
var Exc002 = evctl.Rule{
	ID:       "rfc/exc-002",
	Severity: evctl.Warning,
	Aliases:  []string{"EXC-002"},
	Doc: `An exception waited more than five business days for a decision.

Teams bypass a process that does not answer. Approvers must decide within five business days, counted by the calendar in
` + "`org.calendar`" + ` (default: Monday to Friday).

Decide with ` + "`evctl exceptions decide`" + `. An exception that is still waiting is reported by ` + "`exception/overdue`" + `, and this
rule refers to that finding. An exception that was decided late remains a warning while the contract lists it.

- Clause: EXC-002, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#exceptions))
- Inputs: exceptions, calendar
- Confidence: exact`,
}

func checkExc002(s *target, v *verdict.Sheet) {
	if len(s.Waivers()) == 0 {
		v.NotApplicable(s.Position("spec", "waivers"), "the contract lists no waivers")
	}
	for i, id := range s.Waivers() {
		v.On(id, false)
		row, filed := s.Org.Exception(id)
		switch {
		case !filed:
			v.NotApplicable(s.Position("spec", "waivers", i), "the exception is missing or invalid; see EXC-001")
		case !row.Overdue():
			v.Pass(row.Position, "%d business days", row.Took)
		case row.Decision == exceptions.Pending:
			v.Fail(row.Position, "%s is still waiting after %d business days, want at most 5", id, row.Took).View("exception/overdue")
		default:
			v.Fail(row.Position, "%s was decided on %s, %d business days after it was filed, want at most 5", id, row.DecidedAt.Format(time.DateOnly), row.Took)
		}
	}
}
