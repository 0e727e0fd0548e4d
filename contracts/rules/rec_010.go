package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var rec010 = evctl.Rule{
	ID:       "rfc/rec-010",
	Severity: evctl.Error,
	Aliases:  []string{"REC-010"},
	Doc: `Two concurrent copies of a request both run, or the second is not told to wait.

A client that retries a slow request can then cause its effect twice.
Insert the key first, with a unique constraint and ` + "`ON CONFLICT DO NOTHING`" + `. If no row was inserted, answer 409 with
` + "`Retry-After`" + `, or wait briefly and replay the response. Findings of ` + "`lint/check-then-act`" + ` fail the clause, except
those of low confidence. Only the tests P-05 and P-06 prove it.

In P-05, a duplicate of a running request must get that 409, or the stored response within 2.5 s. In P-06, two simultaneous
copies must have one effect in each of at least ten rounds. A few rounds can miss a race, so raise ` + "`--rounds`" + ` if the
service does slow work before it stores the key.

` + probeDoc + `

For Go and PostgreSQL, the middleware of
[pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) does this.

- Clause: REC-010, DEFAULT ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: running service, evidence file, Go code, SARIF
- Confidence: a failed test is exact; a race can escape a finite number of rounds; the code analysis is heuristic`,
}

func checkRec010(s *target, v *verdict.Sheet) {
	probed(s, v, "REC-010", nil)
	codeView{clause: "REC-010", rules: []string{"lint/check-then-act"},
		only: func(f evctl.Finding) bool { return f.Confidence != "low" }}.fail(s, v)
}
