package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

var rec010 = evctl.Rule{
	ID:       "rfc/rec-010",
	Severity: evctl.Error,
	Aliases:  []string{"REC-010"},
	Doc: `The code looks up an idempotency key and inserts it later, so two concurrent copies of a request both run.

Insert the key first, with a unique constraint and ` + "`ON CONFLICT DO NOTHING`" + `, and answer 409 if no row was inserted.
Findings of ` + "`lint/check-then-act`" + ` fail the clause, except those of low confidence. Without one the clause is not proven,
because only a running service can show that it holds.

For Go and PostgreSQL, the middleware of
[pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md) does this.

- Clause: REC-010, DEFAULT ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-records))
- Inputs: Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

func checkRec010(s *service.Service, v *verdict.Sheet) {
	codeView{clause: "REC-010", rules: []string{"lint/check-then-act"},
		only: func(f evctl.Finding) bool { return f.Confidence != "low" }}.fail(s, v)
}
