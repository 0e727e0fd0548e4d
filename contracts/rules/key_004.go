package rules

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/refusal"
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
body's ` + "`code`" + `, ` + "`type`" + ` or ` + "`error`" + ` property, and use that code under no other status. A URI that ends in the code counts. The codes of 400 and 409 are
the service's choice. KEY-005 covers Retry-After, and KEY-006 expired keys.

- Clause: KEY-004, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI
- Confidence: exact`,
}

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
	for _, want := range []refusal.Answer{refusal.Malformed(), refusal.InProgress(), refusal.Reused()} {
		status := strconv.Itoa(want.Statuses[0])
		switch response, ok := e.Response(status); {
		case !ok && want.Code == "":
			wrong = append(wrong, "no response "+status)
		case !ok:
			wrong = append(wrong, "no response "+status+", want one with error code "+want.Code)
		case want.Code != "" && !response.Has(want.Code):
			wrong = append(wrong, status+" lacks the error code "+want.Code)
		}
		for _, other := range e.Responses {
			if want.Code != "" && other.Status != status && other.Has(want.Code) && len(wrong) < maxComplaints {
				wrong = append(wrong, other.Status+" has the error code "+want.Code+", which belongs under "+status)
			}
		}
	}
	return wrong
}
