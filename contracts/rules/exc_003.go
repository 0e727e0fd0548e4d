package rules

import (
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/output/words"
)

// Exc003 asks that exceptions end.
var Exc003 = evctl.Rule{
	ID:       "rfc/exc-003",
	Severity: evctl.Error,
	Aliases:  []string{"EXC-003"},
	Doc: `An exception has no expiry date, expires more than two quarters after its decision, or has expired.

Exceptions are temporary. One that never expires changes the standard without a review, and an expired one covers nothing.

Set the expiry date no later than the end of the second calendar quarter after the decision. If you need more time, file
a renewal. The ` + "`exception/`" + ` rules report the problem, and this rule refers to their finding.

- Clause: EXC-003, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#exceptions))
- Inputs: exceptions
- Confidence: exact`,
}

func checkExc003(s *target, v *verdict.Sheet) {
	if len(s.Waivers()) == 0 {
		v.NotApplicable(s.Position("spec", "waivers"), "the contract lists no waivers")
	}
	for i, id := range s.Waivers() {
		v.On(id, false)
		row, filed := s.Org.Exception(id)
		about, wrong := s.Org.AboutException(id, "exception/too-long", "exception/expired", "exception/stretched")
		if f, invalid := s.Org.AboutException(id, "exception/invalid"); invalid && f.Path == "/expires_at" {
			about, wrong = f, true
		}
		switch {
		case wrong:
			v.Fail(about.Position, "%s", about.Message).View(about.Rule)
		case !filed:
			v.NotApplicable(s.Position("spec", "waivers", i), "the exception is missing or invalid; see EXC-001")
		case row.State != string(exceptions.Approved):
			v.NotApplicable(row.Position, "the exception is %s and waives nothing", words.State(row.State))
		default:
			v.Pass(row.Position, "valid until %s", row.ExpiresAt.Format(time.DateOnly))
		}
	}
}
