package rules

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/refusal"
)

// Key006 asks for one answer to an expired key.
var Key006 = evctl.Rule{
	ID:       "rfc/key-006",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-006"},
	Doc: `The response for an expired key is missing, appears under two statuses, or differs from the contract.

A key older than the retention period must be rejected, because the service cannot tell whether the request already ran.
Clients need a distinct error code for this case, with the same status in every service.

Document the code ` + "`idempotency_key_expired`" + ` under exactly one of 422 and 410: the status in the contract's
` + "`idempotency.expiredStatus`" + ` (default 422). Services in one repository that use different statuses get a warning.

- Clause: KEY-006, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract
- Confidence: exact`,
}

func checkKey006(s *target, v *verdict.Sheet) {
	others := map[int]string{} // by status
	for _, status := range []int{410, 422} {
		others[status] = elsewhere(s, status)
	}
	for e := range verdict.Keyed(v, s.Service) {
		want := strconv.Itoa(e.Idempotency.ExpiredStatus)
		var on []string
		at := e.Position
		for _, r := range e.Responses {
			if r.Has(refusal.ExpiredCode) {
				on, at = append(on, r.Status), r.Position
			}
		}
		promise := s.Position("spec", "idempotency", "expiredStatus")
		switch other := others[e.Idempotency.ExpiredStatus]; {
		case len(on) == 0:
			v.Missing(e, e.Position, "%s %s does not document the error code %s; add it to response %s", e.Method, e.Path, refusal.ExpiredCode, want)
		case len(on) > 1:
			v.Fail(at, "%s is documented under %s, want it only under %s", refusal.ExpiredCode, strings.Join(on, " and "), want)
		case on[0] != want:
			v.Fail(at, "%s is documented under %s, but the contract declares %s", refusal.ExpiredCode, on[0], want).Because(promise, "the contract's status for expired keys")
		case other != "":
			v.Warn(at, "expired keys get status %s here but a different status in %s; use the same status in all services", want, other)
		default:
			v.PassRead(at, "%s is documented under %s", refusal.ExpiredCode, want)
		}
	}
}

// elsewhere names a service whose contract promises another status.
func elsewhere(s *target, status int) string {
	for _, other := range s.Org.Fleet {
		if other.Spec.Idempotency.ExpiredStatus != status && other.API.State == service.Present && len(other.Endpoints()) > 0 {
			return other.Metadata.Name
		}
	}
	return ""
}
