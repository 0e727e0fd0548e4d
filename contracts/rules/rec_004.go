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

A client that gets no response retries. The retry must not charge again, and must tell the client the first result.

Store the status, headers and body bytes in the transaction of the effect. Send them again unchanged, preferably with
` + "`Idempotent-Replayed: true`" + `. A refusal that would recur, such as a declined card, is stored too. Refuse a request without a key
with 400, because its retry cannot be recognised.

| Test | Checks that |
|---|---|
| P-00 | two operations with their own keys succeed |
| P-01, P-01b | a repeated request gets the same response bytes, even with other tracing headers |
| P-02 | only a stored response has ` + "`Idempotent-Replayed: true`" + `, if the service sends this header |
| P-09 | a declined request gets the same refusal when it is repeated; the test needs ` + "`--business-error`" + ` or ` + "`--stub`" + ` |
| P-10 | a missing or empty key gets 400 |
| P-16 | the retry after a lost response has no second effect |
| P-20 | a completed request gets its stored response after a restart |
| P-21, P-21b | the response is still stored after 15 s (` + "`--key-age`" + `), and after 300 other keys (` + "`--other-keys`" + `) |
| P-22 | keys of 16 and 64 characters work, and keys that differ only in the last character or in case are distinct |
| P-22b | the same request with a new key does not get the stored response |
| P-27 | after a crash during a request, the retry has one effect |
| P-28 | no second effect appears later |

To test a longer retention, raise ` + "`--key-age`" + ` and ` + "`--timeout`" + `. For a service with a quota, lower ` + "`--other-keys`" + `.
If the service accepts only UUIDv7 keys, declare ` + "`idempotency.key.format: uuidv7`" + ` in the contract.
A proof needs a counter of effects and a restart.

` + probeDoc + `

- Clause: REC-004, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: running service, evidence file
- Confidence: exact for the requests that the probe sends`,
}

func checkRec004(s *target, v *verdict.Sheet) {
	probed(s, v, "REC-004", nil)
}
