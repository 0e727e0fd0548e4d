package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

var drv001 = evctl.Rule{
	ID:       "rfc/drv-001",
	Severity: evctl.Error,
	Aliases:  []string{"DRV-001", "DRV-002", "RTY-010", "CON-012"},
	Doc: `A call with a side effect has no idempotency key, or a new key in each attempt.

A retry then repeats the effect. Derive the key from the key of the request and the name of the step.
The clause is inconclusive while lint cannot follow the key of a payment to its origin.

- Clause: DRV-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#calls-to-other-systems))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkDrv001(s *target, v *verdict.Sheet) {
	n := effectCalls(s, v, func(c service.Call, at evctl.Position, _ service.Duration) {
		varies := slices.ContainsFunc([]string{"{attempt", "{retry", "{uuid", "{random", "{now", "{time"}, func(part string) bool { return strings.Contains(strings.ToLower(c.DerivedKey), part) })
		if varies {
			v.Fail(at, "key %s of the call to %s differs between attempts; derive it from {root} and the step", c.DerivedKey, c.To)
		} else if c.DerivedKey == "" && c.Idempotency != "none" { // DRV-005 judges callees without keys
			v.Fail(at, "the call to %s has a side effect but no derivedKey", c.To)
		}
	})
	codeView{clause: "DRV-001", defect: "call without a stable key", applies: n > 0 || takesRequests(s),
		proofs: []string{codefacts.PaymentQuestion},
		rules:  []string{"lint/missing-idempotency-key", "lint/key-minted-per-attempt", "lint/retry-without-key"}}.judge(s, v, s.Position("spec", "operations"))
}
