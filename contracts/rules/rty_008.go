package rules

import (
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

var rty008 = evctl.Rule{
	ID:       "rfc/rty-008",
	Severity: evctl.Error,
	Aliases:  []string{"RTY-008"},
	Doc: `A call drops the context of its request, or may take longer than its operation.

The call then continues after the client has given up and retried. Pass the context on, and give each call a shorter
timeout than its operation.

- Clause: RTY-008, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#retries))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkRty008(s *service.Service, v *verdict.Sheet) {
	for _, id := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		o := s.Spec.Operations[id]
		for i, c := range o.Calls {
			if o.Timeout.Set && c.Timeout.Set && c.Timeout.Duration >= o.Timeout.Duration {
				v.On(id, o.MoneyMoving).Fail(s.Position("spec", "operations", id, "calls", i, "timeout"), "the call to %s may take %s, but %s times out after %s; want a shorter timeout", c.To, c.Timeout, id, o.Timeout)
			}
		}
	}
	codeView{clause: "RTY-008", defect: "dropped request context", applies: takesRequests(s),
		rules: []string{"lint/request-context-dropped"}}.judge(s, v, s.Position("spec", "operations"))
}
