package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rec004 = evctl.Rule{
	ID:       "rfc/rec-004",
	Severity: evctl.Error,
	Aliases:  []string{"REC-004", "KEY-007", "REC-012", "REC-014", "REC-015"},
	Doc: `A repeated request had a second effect, or got a different response.

Store the status, headers and body bytes in the transaction of the effect. Send them again unchanged, preferably with
` + "`Idempotent-Replayed: true`" + `. A refusal that would recur, such as a declined card, is stored too. Refuse a request without a key
with 400, because its retry cannot be recognised. The tests are P-00, P-01, P-01b, P-02, P-09, P-10, P-16, P-20, P-21, P-21b,
P-22, P-22b, P-27 and P-28.
A proof needs a counter of effects and a restart.

` + probeDoc + `

- Clause: REC-004, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: running service, evidence file
- Confidence: exact for the requests that the probe sends`,
}

func checkRec004(s *target, v *verdict.Sheet) {
	probed(s, v, "REC-004", nil)
}
