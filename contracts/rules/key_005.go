package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// Key005 asks how long to wait.
var Key005 = evctl.Rule{
	ID:       "rfc/key-005",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-005"},
	Doc: `The 409 response for a key in use has no Retry-After header.

A client that gets 409 is expected to retry. Without a delay, clients retry immediately and queue up on the row that is
already locked.

Declare the Retry-After header (seconds or a date) on the 409 response.

- Clause: KEY-005, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI
- Confidence: exact for what is documented; the rule does not check what the service sends`,
}

func checkKey005(s *target, v *verdict.Sheet) {
	for e := range verdict.Keyed(v, s.Service) {
		switch response, ok := e.Response("409"); {
		case !ok:
			v.NotApplicable(e.Position, "the operation documents no 409 response; see KEY-004")
		case response.HasHeader("Retry-After"):
			v.PassRead(response.Position, "response 409 has a Retry-After header")
		default:
			v.Fail(openapi.ResponseDefinition(response), "response 409 has no Retry-After header")
		}
	}
}
