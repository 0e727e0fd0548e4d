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
In any language, test P-19 of the probe shows the keys of the calls that an operation declares.

- Clause: DRV-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#calls-to-other-systems))
- Inputs: contract, Go code, SARIF, evidence file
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
	outside := byProbe(s, "DRV-001", func(o service.Operation) string {
		if o.SideEffects != "external" && !slices.ContainsFunc(o.Calls, callActs) {
			return "the operation declares no call with a side effect"
		}
		return ""
	})
	for i, c := range s.Spec.Consumes {
		if len(outside) > 0 && slices.ContainsFunc(c.Calls, callActs) {
			var consumer verdict.Sheet
			outside = append(outside, *consumer.On(c.Topic, s.MoneyMoving()).NotConfigured(s.Position("spec", "consumes", i, "calls"), "the probe does not test the keys of a consumer's calls; "+sarifStep+"DRV-001"))
		}
	}
	codeView{clause: "DRV-001", defect: "call without a stable key", applies: n > 0 || takesRequests(s), outside: outside,
		proofs: []string{codefacts.PaymentQuestion},
		only:   func(f evctl.Finding) bool { return f.Path != "event id" }, // the clause is about calls
		rules:  []string{"lint/missing-idempotency-key", "lint/key-minted-per-attempt", "lint/retry-without-key"}}.judge(s, v, s.Position("spec", "operations"))
}
