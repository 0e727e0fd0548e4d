package rules

import (
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// Key013 asks that nobody retries longer than keys live.
var Key013 = evctl.Rule{
	ID:       "rfc/key-013",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-013"},
	Doc: `A client retries for longer than the service keeps its idempotency keys.

After the time to live (TTL), the service treats a retry as a new request. For example, an app that queues requests
offline for a week creates duplicate orders if keys are kept for one day.

Keep every client's ` + "`retryHorizon`" + ` at least one hour below the shortest ` + "`idempotency.ttl`" + ` of any operation. A client
that stores its keys on disk can retry days later, so it needs a TTL of at least 72 hours.

- Clause: KEY-013, DEFAULT ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: contract
- Confidence: exact for what is declared`,
}

const (
	horizonMargin = time.Hour
	offlineTTL    = 72 * time.Hour
)

func checkKey013(s *target, v *verdict.Sheet) {
	at := s.Position("spec", "clients")
	if len(s.Spec.Clients) == 0 {
		v.NotConfigured(at, askForClients)
		return
	}
	ttl, operation := shortestTTL(s)
	source := s.Position("spec", "idempotency", "ttl")
	if operation != "" {
		source = s.Position("spec", "operations", operation, "idempotency", "ttl")
	}
	for i, c := range s.Spec.Clients {
		v.On(c.Name, s.MoneyMoving())
		at := s.Position("spec", "clients", i, "retryHorizon")
		switch {
		case !ttl.Set:
			v.Fail(source, "client %s retries, but the contract declares no idempotency.ttl", c.Name)
		case !c.RetryHorizon.Set:
			v.Inconclusive(at, "client %s declares no retryHorizon", c.Name)
		case c.RetryHorizon.Duration > ttl.Duration-horizonMargin:
			v.Fail(at, "client %s retries for %s, but keys expire after %s; retries must end at least one hour before keys expire", c.Name, c.RetryHorizon, ttl).Because(source, "the TTL of idempotency keys")
		case c.KeyPersistence == "disk" && ttl.Duration < offlineTTL:
			v.Fail(at, "client %s stores keys on disk and may retry days later, but keys expire after %s; want a ttl of 72h or more", c.Name, ttl).Because(source, "the TTL of idempotency keys")
		default:
			v.Pass(at, "retry horizon %s is within the TTL of %s", c.RetryHorizon, ttl)
		}
	}
}

// shortestTTL returns the time to live that clients must reckon with, and the
// operation that sets it, if it is not the service.
func shortestTTL(s *target) (ttl service.Duration, operation string) {
	ttl = s.Spec.Idempotency.TTL
	for id, o := range s.Spec.Operations {
		own := o.Idempotency.TTL
		if own.Set && (!ttl.Set || own.Duration < ttl.Duration || own.Duration == ttl.Duration && operation > id) {
			ttl, operation = own, id
		}
	}
	return ttl, operation
}
