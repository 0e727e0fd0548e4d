package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/openapi"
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
that the contract gives ` + "`moneyMoving`, `effects`, `calls` or `sideEffects: external`" + `. An operation with
` + "`idempotency.mode: natural_key`" + ` carries its key in the body instead. An operation that changes nothing, such as a search
by POST, can set ` + "`mode: none`" + `, unless it moves money or declares side effects.

The clause also fails where ` + "`lint/handler-ignores-idempotency-key`" + ` finds a Go handler that reads no key, whatever the
document says. If the handler's route fits several operations, because the prefix of its group is unknown, the handler
fails and these operations are inconclusive.

For Go and PostgreSQL, wrap the handler with [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md).

- Clause: KEY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract, Go code
- Confidence: exact for the document, heuristic for the code`,
}

func checkKey001(s *target, v *verdict.Sheet) {
	handlers := keylessHandlers(s)
	blamed, suspected, elsewhere := assignHandlers(s, handlers)
	if len(handlers) == 0 || s.API.State != service.Absent {
		for e := range verdict.Endpoints(v, s.Service) {
			checkKeyHeader(v, e, blamed[e.Name()], suspected[e.Name()])
		}
	}
	for _, f := range elsewhere {
		restate(v.On(f.Subject, s.MoneyMoving()), f)
	}
	if s.API.State != service.Present {
		return
	}
	for _, o := range s.API.Value.Operations {
		if o.Method == "" {
			v.On(o.Path, false).Inconclusive(o.Open[0].Position, "operations are unknown: reference %s %s", o.Open[0].Ref, o.Open[0].Why)
		}
	}
}

// checkKeyHeader checks one operation. Handler is lint's finding about its code, and suspect
// one about code that may be its own; each may be nil.
func checkKeyHeader(v *verdict.Sheet, e service.Endpoint, handler, suspect *evctl.Finding) {
	key, ok := e.Key()
	near, isNear := openapi.NearMiss(e.Operation)
	harmless := !e.Declared.MoneyMoving && len(e.Declared.Effects) == 0 && e.Declared.SideEffects != "external" &&
		!slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect })
	switch {
	case e.Idempotency.Mode == "natural_key":
		v.NotApplicable(e.Position, "the operation uses the natural key %s", e.Idempotency.Column)
	case handler != nil && (key.Required || e.Idempotency.Mode == "none"):
		restate(v, *handler).Because(e.Position, "the operation")
	case e.Idempotency.Mode == "none" && harmless:
		v.NotApplicable(e.Position, "the contract declares that the operation changes nothing")
	case key.Required && suspect != nil:
		v.Inconclusive(suspect.Position, "%s reads no key, and its route fits this operation as well as others", suspect.Subject).View("rfc/key-001")
	case key.Required:
		v.PassRead(key.Position, "the Idempotency-Key header is required")
	case ok:
		v.Fail(openapi.Definition(key), "the Idempotency-Key header is optional, want required: true")
	case isNear:
		v.Missing(e, near.Position, "found %s, want a required header named Idempotency-Key", near.Value)
	default:
		v.Missing(e, e.Position, "%s %s has no Idempotency-Key header; declare it as a required parameter", e.Method, e.Path)
	}
}

// keylessHandlers returns lint's findings about handlers of the service that read no key.
func keylessHandlers(s *target) (found []evctl.Finding) {
	for _, f := range s.read.Code.Findings {
		if f.Rule == "lint/handler-ignores-idempotency-key" && !f.Waived() {
			found = append(found, f)
		}
	}
	return found
}
