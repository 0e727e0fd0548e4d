package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/input"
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
document says.

For Go and PostgreSQL, wrap the handler with [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md).

- Clause: KEY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract, Go code
- Confidence: exact for the document, heuristic for the code`,
}

func checkKey001(s *service.Service, v *verdict.Sheet) {
	handlers := keylessHandlers(s)
	if len(handlers) == 0 || s.API.State != service.Absent {
		for e := range verdict.Endpoints(v, s) {
			var handler *evctl.Finding
			if i := slices.IndexFunc(handlers, func(f evctl.Finding) bool { return handles(f, e) }); i >= 0 {
				handler = new(handlers[i])
				handlers = slices.Delete(handlers, i, i+1)
			}
			checkKeyHeader(v, e, handler)
		}
	}
	for _, f := range handlers {
		v.On(f.Subject, s.MoneyMoving()).Fail(f.Position, "%s", f.Message)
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

// checkKeyHeader checks one operation. Handler is lint's finding about its code, or nil.
func checkKeyHeader(v *verdict.Sheet, e service.Endpoint, handler *evctl.Finding) {
	key, ok := e.Key()
	near, isNear := openapi.NearMiss(e.Operation)
	harmless := !e.Declared.MoneyMoving && len(e.Declared.Effects) == 0 && e.Declared.SideEffects != "external" &&
		!slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect })
	switch {
	case e.Idempotency.Mode == "natural_key":
		v.NotApplicable(e.Position, "the operation uses the natural key %s", e.Idempotency.Column)
	case handler != nil && (key.Required || e.Idempotency.Mode == "none"):
		v.Fail(handler.Position, "%s", handler.Message).Because(e.Position, "the operation")
	case e.Idempotency.Mode == "none" && harmless:
		v.NotApplicable(e.Position, "the contract declares that the operation changes nothing")
	case key.Required:
		input.Read.Set(v.Pass(key.Position, "the Idempotency-Key header is required"))
	case ok:
		v.Fail(openapi.Definition(key), "the Idempotency-Key header is optional, want required: true")
	case isNear:
		v.Missing(e, near.Position, "found %s, want a required header named Idempotency-Key", near.Value)
	default:
		v.Missing(e, e.Position, "%s %s has no Idempotency-Key header; declare it as a required parameter", e.Method, e.Path)
	}
}

// keylessHandlers returns lint's findings about handlers of the service that read no key.
func keylessHandlers(s *service.Service) (found []evctl.Finding) {
	for _, f := range hidden.Of(s).Code.Findings {
		if f.Rule == "lint/handler-ignores-idempotency-key" && !f.Waived() {
			found = append(found, f)
		}
	}
	return found
}

// handles reports whether the route in a finding's message is that of an operation. The
// route may lack the prefix of its group, and may spell parameters as :id.
func handles(f evctl.Finding, e service.Endpoint) bool {
	_, route, ok := strings.Cut(f.Message, " handles "+e.Method+" /")
	route, _, _ = strings.Cut(route, " ")
	segments := func(path string) string {
		var b strings.Builder
		for segment := range strings.SplitSeq(strings.Trim(path, "/"), "/") {
			if strings.ContainsAny(segment, ":{") {
				segment = "*"
			}
			b.WriteString("/" + segment)
		}
		return b.String()
	}
	return ok && (strings.HasSuffix(segments(e.Path), segments(route)) || strings.HasSuffix(segments(route), segments(e.Path)))
}
