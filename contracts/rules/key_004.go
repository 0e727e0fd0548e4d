package rules

import (
	"slices"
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
each case needs its own code.

Document 400 with ` + "`idempotency_key_missing`" + ` or ` + "`idempotency_key_malformed`" + `, 409 with ` + "`idempotency_key_in_progress`" + `, and
422 with ` + "`idempotency_key_reused`" + `. Give the code as an enum, const or example of the body's ` + "`code`" + `, ` + "`type`" + ` or ` + "`error`" + `
property. Each code must appear under only one status. KEY-006 covers expired keys.

- Clause: KEY-004, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI
- Confidence: exact. The standard names the code for reuse; the other codes are evctl's convention`,
}

// answers are the codes of which each status must carry one.
var answers = []struct {
	status string
	codes  []string
}{
	{"400", []string{"idempotency_key_missing", "idempotency_key_malformed"}},
	{"409", []string{"idempotency_key_in_progress"}},
	{"422", []string{"idempotency_key_reused"}},
}

func checkKey004(s *service.Service, v *verdict.Sheet) {
	for e := range verdict.Keyed(v, s) {
		if wrong := answersOf(e); len(wrong) > 0 {
			v.Missing(e, e.Position, "%s %s: %s", e.Method, e.Path, strings.Join(wrong, "; "))
			continue
		}
		v.Pass(e.Position, "responses 400, 409 and 422 each have their own error code")
	}
}

// maxComplaints bounds what is listed of one operation.
const maxComplaints = 8

// answersOf returns what is wrong with an operation's answers.
func answersOf(e service.Endpoint) (wrong []string) {
	for _, answer := range answers {
		response, ok := e.Response(answer.status)
		switch {
		case !ok:
			wrong = append(wrong, "no response "+answer.status+", want one with error code "+strings.Join(answer.codes, " or "))
		case !slices.ContainsFunc(answer.codes, response.Has):
			wrong = append(wrong, answer.status+" lacks the error code "+strings.Join(answer.codes, " or "))
		}
		for _, code := range answer.codes {
			for _, other := range e.Responses {
				if other.Status != answer.status && other.Has(code) && len(wrong) < maxComplaints {
					wrong = append(wrong, other.Status+" has the error code "+code+", which belongs under "+answer.status)
				}
			}
		}
	}
	return wrong
}
