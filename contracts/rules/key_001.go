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
document says. Lint does not know the prefixes of route groups. If the handler's route fits several operations and
the other routes do not tell which, the handler fails and these operations are inconclusive. Lint does not report a handler whose route names
no method, as with gin's Any, or names another one first. It reports a PATCH route only in a program that uses pavedroad's middleware.

For Go and PostgreSQL, wrap the handler with [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/guides/idempotency.md).

- Clause: KEY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract, Go code
- Confidence: exact for the document, heuristic for the code`,
}

func checkKey001(s *target, v *verdict.Sheet) {
	blame, start := blameHandlers(s), len(v.Verdicts)
	if len(blame.unassigned) == 0 || s.API.State != service.Absent {
		for e := range verdict.Endpoints(v, s.Service) {
			checkKeyHeader(v, e, blame.certain[e.Name()], blame.possible[e.Name()])
		}
	}
	for i, one := range v.Verdicts[start:] {
		if one.Outcome == verdict.Fail && one.Values == nil {
			v.Verdicts[start+i].Values = []string{"header"}
		}
	}
	for _, h := range blame.unassigned {
		failHandler(v.On(h.Subject, s.MoneyMoving()), h)
	}
	forgetTakenItems(v.Verdicts[start:])
	if s.API.State != service.Present {
		return
	}
	for _, o := range s.API.Value.Operations {
		if o.Method == "" {
			v.On(o.Path, false).Inconclusive(o.Open[0].Position, "operations are unknown: reference %s %s", o.Open[0].Ref, o.Open[0].Why)
		}
	}
}

// failHandler fails the clause for a handler. Its name is the value, so that an exception for a
// header or another handler does not cover it.
func failHandler(v *verdict.Sheet, h *keylessHandler) *verdict.Verdict {
	one := restate(v, h.Finding)
	one.FormerItems, one.Values = []string{h.formerItem}, []string{h.Subject}
	return one
}

// forgetTakenItems drops a former item that another finding has now, so that an exception
// for that finding waives no second one.
func forgetTakenItems(verdicts []verdict.Verdict) {
	for i, moved := range verdicts {
		verdicts[i].FormerItems = slices.DeleteFunc(moved.FormerItems, func(item string) bool {
			return slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
				return v.Item == item && v.Repeats != moved.Repeats && v.Views == "" && (v.Outcome == verdict.Fail || v.Outcome == verdict.Inconclusive)
			})
		})
	}
}

// checkKeyHeader checks one operation. The handler certainly serves the operation, and the
// suspect may. Each is nil if there is none.
func checkKeyHeader(v *verdict.Sheet, e service.Endpoint, handler, suspect *keylessHandler) {
	key, ok := e.Key()
	near, isNear := openapi.NearMiss(e.Operation)
	harmless := !e.Declared.MoneyMoving && len(e.Declared.Effects) == 0 && e.Declared.SideEffects != "external" &&
		!slices.ContainsFunc(e.Declared.Calls, func(c service.Call) bool { return c.SideEffect })
	switch {
	case e.Idempotency.Mode == "natural_key":
		v.NotApplicable(e.Position, "the operation uses the natural key %s", e.Idempotency.Column)
	case handler != nil && (key.Required || e.Idempotency.Mode == "none"):
		failHandler(v, handler).Because(e.Position, "the operation")
	case e.Idempotency.Mode == "none" && harmless:
		v.NotApplicable(e.Position, "the contract declares that the operation changes nothing")
	case key.Required && suspect != nil: // a view: the failure of the handler is the finding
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
