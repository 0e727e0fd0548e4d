package rules

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// Key004 asks for answers that a client can tell apart.
var Key004 = evctl.Rule{
	ID:       "rfc/key-004",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-004"},
	Doc: `The 400, 409 and 422 responses for idempotency keys are not all documented, or share an error code.

A client must react differently to a malformed key (fix the request), a request that is still in progress (wait) and a
key reused for another request (stop). The status alone is not enough, because 422 is also used for business errors, so
a reused key needs its own code.

Document the responses 400, 409 and 422. Give 422 the code ` + "`idempotency_key_reused`" + `, as an enum, const or example of the
body's ` + "`code`" + `, ` + "`type`" + ` or ` + "`error`" + ` property, and use that code under no other status. The codes of 400 and 409 are
the service's choice. KEY-005 covers Retry-After, and KEY-006 expired keys.

- Clause: KEY-004, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI
- Confidence: exact`,
}

const reusedCode = "idempotency_key_reused"

func checkKey004(s *target, v *verdict.Sheet) {
	for e := range verdict.Keyed(v, s.Service) {
		if wrong := answersOf(e); len(wrong) > 0 {
			v.Missing(e, e.Position, "%s %s: %s", e.Method, e.Path, strings.Join(wrong, "; "))
			continue
		}
		v.PassRead(e.Position, "responses 400, 409 and 422 are documented")
	}
}

// maxComplaints bounds what is listed of one operation.
const maxComplaints = 8

// answersOf returns what is wrong with an operation's answers.
func answersOf(e service.Endpoint) (wrong []string) {
	for _, status := range []string{"400", "409"} {
		if _, ok := e.Response(status); !ok {
			wrong = append(wrong, "no response "+status)
		}
	}
	switch response, ok := e.Response("422"); {
	case !ok:
		wrong = append(wrong, "no response 422, want one with error code "+reusedCode)
	case !response.Has(reusedCode):
		wrong = append(wrong, "422 lacks the error code "+reusedCode)
	}
	for _, other := range e.Responses {
		if other.Status != "422" && other.Has(reusedCode) && len(wrong) < maxComplaints {
			wrong = append(wrong, other.Status+" has the error code "+reusedCode+", which belongs under 422")
		}
	}
	return wrong
}
