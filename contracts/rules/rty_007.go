package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rty007 = evctl.Rule{
	ID:       "rfc/rty-007",
	Severity: evctl.Error,
	Aliases:  []string{"RTY-007", "RTY-009"},
	Doc: `A client or the mesh may retry more than 10% of its requests, or ignores Retry-After.

Its retries then multiply the load on a service that is already slow. Set retryBudget to 0.1 or less, and honour Retry-After.

A budget in the mesh counts if it is for the service or one that it calls: retry_budget of an Envoy cluster, retryBudget of
an Istio DestinationRule or a Linkerd ServiceProfile, retryConstraint of the Gateway API, and the tokenRatio of gRPC's
retryThrottling. A budget without a number is 20%.

- Clause: RTY-007, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#retries))
- Inputs: contract; the mesh files under retries
- Confidence: exact for what is declared`,
}

const askForClients = "the contract names no clients; list them in spec.clients, such as " +
	"[{name: web, role: key_holder, maxAttempts: 3, retryBudget: 0.1, retryHorizon: 1h}]"

func checkRty007(s *target, v *verdict.Sheet) {
	if len(s.Spec.Clients) == 0 && onlyAnswersReads(s) {
		v.NotApplicable(s.Position("spec", "clients"), "the service has no mutating operations")
	} else if len(s.Spec.Clients) == 0 {
		v.NotConfigured(s.Position("spec", "clients"), askForClients)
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
	for _, b := range s.read.Budgets {
		if b.Host != "" && !onPath(s.Service, b.Host) {
			continue
		}
		v.On(b.Layer, s.MoneyMoving())
		switch {
		case b.Ratio < 0:
			v.Inconclusive(b.Position, "the retry budget of %s is not a number; list the rendered file", b.Layer)
		case b.Default:
			v.Fail(b.Position, "%s has the default retry budget of %.4g%%, want 10%% or less", b.Layer, 100*b.Ratio)
		case b.Ratio > 0.1:
			v.Fail(b.Position, "%s has a retry budget of %.4g%%, want 10%% or less", b.Layer, 100*b.Ratio)
		default:
			v.PassRead(b.Position, "%s has a retry budget of %.4g%%", b.Layer, 100*b.Ratio)
		}
	}
}
