package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// Key001 asks for the header that makes an operation safe to retry.
var Key001 = evctl.Rule{
	ID:       "rfc/key-001",
	Severity: evctl.Error,
	Aliases:  []string{"KEY-001"},
	Doc: `A mutating operation does not require an Idempotency-Key header.

A client that gets no response has to retry. Without a key, the service cannot recognize the retry and creates a second
order or a second charge. An optional key protects only the clients that send it.

Declare the header parameter Idempotency-Key with ` + "`required: true`" + ` on every POST and PATCH, and on each PUT or DELETE
whose operation has ` + "`sideEffects: external`" + `. An operation with ` + "`idempotency.mode: natural_key`" + ` carries its key in the
body instead. An operation that changes nothing, such as a search by POST, can set ` + "`mode: none`" + `, unless it moves money
or declares side effects.

- Clause: KEY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract
- Confidence: exact`,
}

func checkKey001(s *service.Service, v *verdict.Sheet) {
	for e := range verdict.Endpoints(v, s) {
		key, ok := e.Key()
		harmless := !e.Declared.MoneyMoving && len(e.Declared.Effects) == 0
		switch {
		case e.Idempotency.Mode == "natural_key":
			v.NotApplicable(e.Position, "the operation uses the natural key %s", e.Idempotency.Column)
		case e.Idempotency.Mode == "none" && harmless:
			v.NotApplicable(e.Position, "the contract declares that the operation changes nothing")
		case ok && key.Required:
			v.Pass(key.Position, "the Idempotency-Key header is required")
		case ok:
			v.Fail(key.Position, "%s %s has an optional Idempotency-Key header, want required: true", e.Method, e.Path)
		default:
			v.Missing(e, e.Position, "%s %s has no Idempotency-Key header; declare it as a required parameter", e.Method, e.Path)
		}
	}
}
