package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

var rty007 = evctl.Rule{
	ID:       "rfc/rty-007",
	Severity: evctl.Error,
	Aliases:  []string{"RTY-007", "RTY-009"},
	Doc: `A client may retry more than 10% of its requests, or ignores Retry-After.

Its retries then multiply the load on a service that is already slow. Set retryBudget to 0.1 or less, and honour Retry-After.

- Clause: RTY-007, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#retries))
- Inputs: contract
- Confidence: exact for what is declared`,
}

func checkRty007(s *service.Service, v *verdict.Sheet) {
	if len(s.Spec.Clients) == 0 {
		v.NotConfigured(s.Position("spec", "clients"), "the contract names no clients")
	}
	for i, c := range s.Spec.Clients {
		v.On(c.Name, s.MoneyMoving())
		at, header := s.Position("spec", "clients", i, "retryBudget"), s.Position("spec", "clients", i, "honorsRetryAfter")
		switch {
		case c.MaxAttempts == 1:
			v.Pass(at, "client %s does not retry", c.Name)
		case c.RetryBudget > 0.1:
			v.Fail(at, "client %s has a retry budget of %g, want 0.1 or less", c.Name, c.RetryBudget)
		case !c.HonorsRetryAfter && header != s.Position("spec", "clients", i, ""):
			v.Fail(header, "client %s ignores Retry-After", c.Name)
		case c.RetryBudget <= 0:
			v.NotConfigured(at, "client %s declares no retryBudget", c.Name)
		default:
			v.Pass(at, "client %s has a retry budget of %g", c.Name, c.RetryBudget)
		}
	}
}
