package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/words"
)

// Exc001 asks that waivers are filed.
var Exc001 = evctl.Rule{
	ID:       "rfc/exc-001",
	Severity: evctl.Error,
	Aliases:  []string{"EXC-001"},
	Doc: `A contract relies on a waiver that is not filed or not validly approved.

Every deviation from the standard needs a recorded owner, a reason, an independent approver and an expiry date.
Correct the id, or file the missing exception.

` + "`waivers`" + ` must list ids from the exceptions file; ` + "`evctl exceptions add`" + ` creates an entry. If an entry exists but has a
problem, the ` + "`exception/`" + ` rules report it and this rule refers to their finding.

- Clause: EXC-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#exceptions))
- Inputs: contract, exceptions
- Confidence: exact`,
}

func checkExc001(s *target, v *verdict.Sheet) {
	if len(s.Waivers()) == 0 {
		v.NotApplicable(s.Position("spec", "waivers"), "the contract lists no waivers")
	}
	for i, id := range s.Waivers() {
		v.On(id, false)
		at := s.Position("spec", "waivers", i)
		row, filed := s.Org.Exception(id)
		about, wrong := s.Org.AboutException(id, "exception/invalid", "exception/self-approved", "exception/unapproved-approver")
		switch {
		case wrong && about.Path != "/expires_at": // of which EXC-003 speaks
			v.Fail(about.Position, "%s", about.Message).View(about.Rule)
		case wrong:
			v.Pass(about.Position, "the exception is filed")
		case filed:
			v.Pass(row.Position, "filed by %s, %s", row.Owner, words.State(row.State))
		default:
			v.Fail(at, "waiver %s is not in the exceptions file; file it with evctl exceptions add", id)
		}
	}
}
