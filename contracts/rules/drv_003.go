package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

var drv003 = evctl.Rule{
	ID:       "rfc/drv-003",
	Severity: evctl.Error,
	Aliases:  []string{"DRV-003", "REC-009", "REC-011", "REC-016", "REC-017"},
	Doc: `After a crash or a failed call, the retry did not complete, or the other system acted twice.

Commit a recovery point before the call, and send a key derived from the request's key. Never store a 5xx as the outcome.
In Go, Step and Call of pavedroad/idempotency do this.
Let a retry take the operation over when its lease ends. The tests are P-17, P-18 and P-19, which need ` + "`--stub`" + ` and
` + "`--restart`" + `. The clause applies to operations that declare a call with a side effect.

` + probeDoc + `

- Clause: DRV-003, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#calls-to-other-systems))
- Inputs: running service, evidence file
- Confidence: exact for the requests that the probe sends`,
}

func checkDrv003(s *target, v *verdict.Sheet) {
	if s.API.State == service.Absent && len(s.Spec.Operations) == 0 {
		v.NotApplicable(s.Position("spec", "operations"), "the contract declares no call with a side effect")
		return
	}
	probed(s, v, "DRV-003", func(e service.Endpoint) string {
		if e.Declared.SideEffects != "external" && !slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect }) {
			return "the operation declares no call with a side effect"
		}
		return ""
	})
}
