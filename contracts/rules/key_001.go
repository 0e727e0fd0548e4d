package rules

import (
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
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

The sender of a webhook sends its own id instead. Declare ` + "`{mode: webhook, id: X-Delivery-Id, column: deliveries.id}`" + `: the id is a
header, which the operation must require, or a JSON pointer to a member that the schema of the body describes. REC-002 checks the column.
An id that is named like a signature or a time is inconclusive, because a repeat has another. So is one named like a secret or a token,
which all events share. A name whose last word is id is none of these.

In a Go service, the operation's handler or its middleware must also read the key. The clause fails if neither does, and for each
handler that ` + "`lint/handler-ignores-idempotency-key`" + ` reports and no middleware covers, whatever the document says. A middleware
counts only if it reads the key on every path to the route, and refuses each request without a key. An operation is inconclusive behind any
other middleware that may read the key and may end a request, such as one that looks up an optional key.
It is also inconclusive if its request goes to
code that is not followed, or if a route that reads no key fits several operations: the prefixes of route groups are not known.
The pass is only declared if no route fits, if the code that reads the key may serve another operation, or if the code was not analysed.

For Go and PostgreSQL, wrap the handler with [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md).

A middleware covers a route if one of these holds on every path through the program:

- The route's router, or a router that it is a group of, has the middleware when the route is added. With echo.Echo,
  gorilla/mux and go-zero, the call of Use may come later.
- The middleware wraps the handler, or is an argument of the route.
- Every handler or router that leads to the route's router is covered, as with Mount.

evctl follows variables, struct fields, closures, the repository's functions, loops over a whole slice literal or over
variadic arguments, and library handlers such as http.StripPrefix. The middleware may compare the method with constants.
It must read the key with r.Header.Get, itself or in a helper that takes the request. The operation is undecided if:

- the middleware or router comes from a map, a channel, a package variable's initializer or a function with goto;
- a branch, another loop or an early return may leave the middleware out;
- a library applies the middleware, as chi's middleware.Maybe and an alice chain do;
- the middleware skips requests by path or by another condition, or writes before it reads the key;
- a missing key may pass the middleware's test, as with ` + "`len(key) > 255`" + ` or a regular expression alone;
- the key is optional, or is taken from a context, from the header map, or under a configured name;
- the refusal is in a helper that takes no request.

To settle the clause, refuse every request without a key, or wrap the handler itself.

A handler under ` + "`Handle`" + ` or ` + "`Wrap`" + ` of pavedroad/idempotency counts as reading the key. With ` + "`Options.Observe`" + `, the clause is
inconclusive.

- Clause: KEY-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#idempotency-keys))
- Inputs: OpenAPI, contract, Go code
- Confidence: exact for the document, heuristic for the code`,
}

// The keys of verdicts about code. An exception or baseline entry for an operation's header covers neither.
const (
	keylessCode = "keyless"
	unclearCode = "unclear"
)

func checkKey001(s *target, v *verdict.Sheet) {
	blame, start := blameHandlers(s), len(v.Verdicts)
	if len(blame.unassigned) == 0 || s.API.State != service.Absent {
		readers := keyReaders(s)
		for e := range verdict.Endpoints(v, s.Service) {
			if checkKeyHeader(v, e, blame.certain[e.Name()]) {
				checkKeyRead(s, v, e, blame.possible[e.Name()], readers[e.Name()])
			}
		}
	}
	for _, h := range blame.unassigned {
		failHandler(v.On(h.Subject, s.MoneyMoving()), h).Handler = servesCounted(s, h, blame)
	}
	forgetTakenItems(v.Verdicts[start:])
	if s.API.State != service.Present {
		checkListed(s, v, blame.unassigned)
	} else {
		checkUnresolved(s, v)
	}
	if isKeyless(s, v.Verdicts) {
		for i := range v.Verdicts {
			v.Verdicts[i].Keyless = v.Verdicts[i].Outcome == verdict.Fail
		}
	}
}

// isKeyless reports whether all operations are known, and none takes a key of any kind.
// An optional or misnamed header counts as a key, because the service may keep its records.
func isKeyless(s *target, verdicts []verdict.Verdict) bool {
	mayPass := func(v verdict.Verdict) bool { return v.Outcome != verdict.Fail && v.Outcome != verdict.NotApplicable }
	hasHeader := func(o openapi.Operation) bool {
		_, isExact := service.Endpoint{Operation: o}.Key()
		_, isNear := openapi.NearMiss(o)
		return isExact || isNear
	}
	hasOtherKey := func(e service.Endpoint) bool { return e.Idempotency.Mode != "key" && e.Idempotency.Mode != "none" }
	readsKey := func(r codefacts.Route) bool { return r.Key == codefacts.ReadsKey }
	return !slices.Contains(s.Spec.Incomplete, "operations") &&
		!slices.ContainsFunc(verdicts, mayPass) &&
		!slices.ContainsFunc(s.Operations(), hasHeader) &&
		!slices.ContainsFunc(s.Endpoints(), hasOtherKey) &&
		!slices.ContainsFunc(s.read.Code.Routes, readsKey)
}

// checkUnresolved leaves the clause open for each path whose reference was not followed.
func checkUnresolved(s *target, v *verdict.Sheet) {
	for _, o := range s.API.Value.Operations {
		if o.Method == "" {
			v.On(o.Path, false).Inconclusive(o.Open[0].Position, "operations are unknown: reference %s %s", o.Open[0].Ref, o.Open[0].Why)
		}
	}
}

// servesCounted reports whether a handler may serve an operation that is counted already,
// and that cannot comply while the handler fails.
func servesCounted(s *target, h *keylessHandler, blame handlerBlame) bool {
	endpoints, documented := s.Endpoints(), s.API.State == service.Present
	var served route // an unknown route fits every operation
	if len(h.Routes) > 0 {
		served = parseRoute(h.Routes[0])
		if !documented && slices.ContainsFunc(endpoints, served.is) {
			return false // see checkListed
		}
	}
	return slices.ContainsFunc(endpoints, func(e service.Endpoint) bool {
		blamed := blame.certain[e.Name()] != nil || blame.possible[e.Name()] != nil
		fits := e.Method == "" || served.fits(e)
		return fits && !takesNoKey(e) && (blamed || !documented)
	})
}

// failHandler fails the clause for a handler. Its name is the value, so that an exception for a
// header or another handler does not cover it.
func failHandler(v *verdict.Sheet, h *keylessHandler) *verdict.Verdict {
	one := restate(v, h.Finding)
	if one.Values = []string{h.Subject}; h.formerItem == "" {
		one.Key = keylessCode
	} else {
		one.FormerItems = []string{h.formerItem}
	}
	if codefacts.IsExtended(h.Finding) { // in release 0.6, checkKeyRead reported this handler
		one.FormerKey = keylessCode
	}
	return one
}

// forgetTakenItems drops a former item that another finding has now, so that an exception
// for that finding waives no second one.
func forgetTakenItems(verdicts []verdict.Verdict) {
	for i, moved := range verdicts {
		verdicts[i].FormerItems = slices.DeleteFunc(moved.FormerItems, func(item string) bool {
			return slices.ContainsFunc(verdicts, func(v verdict.Verdict) bool {
				return v.Item == item && v.Key == "" && v.Repeats != moved.Repeats && v.Views == "" && (v.Outcome == verdict.Fail || v.Outcome == verdict.Inconclusive)
			})
		})
	}
}

// checkKeyHeader checks the documents of one operation, and reports whether only its code is
// left to check. The handler is the one that lint reports for the operation, or nil.
func checkKeyHeader(v *verdict.Sheet, e service.Endpoint, handler *keylessHandler) bool {
	key, ok := e.Key()
	near, isNear := openapi.NearMiss(e.Operation)
	switch why := needsNoHeader(e); {
	case handler != nil && (e.Idempotency.Mode == "key" && key.Required || e.Idempotency.Mode == "none"):
		failHandler(v, handler).Because(e.Position, "the operation")
	case why != "":
		v.NotApplicable(e.Position, "%s", why)
	case e.Idempotency.Mode == "webhook" && namesNoEvent(e.Idempotency.ID):
		v.Inconclusive(e.Position, "%s deduplicates by %s, which may differ on each delivery of one event, or be the same for all events; set idempotency.id to the id of the event", e.Name(), e.Idempotency.ID)
	case e.Idempotency.Mode == "webhook" && strings.HasPrefix(e.Idempotency.ID, "/"):
		checkDeliveryMember(v, e)
	case e.Idempotency.Mode == "webhook":
		checkDeliveryHeader(v, e)
	case key.Required:
		return true
	case ok:
		v.Fail(openapi.Definition(key), "the Idempotency-Key header is optional, want required: true")
	case isNear:
		v.Missing(e, near.Position, "found %s, want a required header named Idempotency-Key", near.Value)
	case strings.Contains(strings.ToLower(e.Path), "webhook"):
		v.Missing(e, e.Position, "%s %s has no Idempotency-Key header; declare it as a required parameter, or set idempotency.mode: webhook if another system sends deliveries here", e.Method, e.Path)
	default:
		v.Missing(e, e.Position, "%s %s has no Idempotency-Key header; declare it as a required parameter", e.Method, e.Path)
	}
	if last := &v.Verdicts[len(v.Verdicts)-1]; last.Outcome == verdict.Fail && last.Values == nil {
		last.Values = []string{"header"}
	}
	return false
}

// needsNoHeader says why the contract exempts an operation from the clause, or returns "".
func needsNoHeader(e service.Endpoint) string {
	switch i := e.Idempotency; {
	case i.Mode == "natural_key":
		return "the operation uses the natural key " + i.Column
	case i.Mode == "none" && !declaresEffects(e):
		return "the contract declares that the operation changes nothing"
	}
	return ""
}

// namesNoEvent reports whether a header or a member is named like a signature, a secret, a time or a count of attempts.
func namesNoEvent(id string) bool {
	words := strings.ToLower(regexp.MustCompile(`([a-z\d])([A-Z])|[\W_]`).ReplaceAllString("-"+id, "$1-$2"))
	const (
		credential = `signature|hmac|secret|token|password|credential|-(sig|sign|mac|digest|auth|authorization|jwt|api-?key)\d*(-|$)`
		delivery   = `timestamp(-?v?\d+)?$|-(time|date|nonce|attempt|retry-num|retry-count)$`
	)
	return regexp.MustCompile(credential+"|"+delivery).MatchString(words) && !regexp.MustCompile(`-(uu|gu)?id$|idempoten|dedup`).MatchString(words)
}

// checkDeliveryMember checks the member of the body by which a webhook deduplicates.
func checkDeliveryMember(v *verdict.Sheet, e service.Endpoint) {
	switch id := e.Idempotency.ID; openapi.BodyMember(e.Operation, id) {
	case openapi.Described:
		v.PassRead(e.Position, "the webhook deduplicates by %s, which the schema of the body describes", id)
	case openapi.Forbidden:
		v.Fail(e.Position, "%s deduplicates by %s, but the schema of its body allows no such member; correct idempotency.id or the schema", e.Name(), id)
	default:
		v.Inconclusive(e.Position, "%s deduplicates by %s, but not every schema of its body has that member; describe it in an OpenAPI file that the contract names", e.Name(), id)
	}
}

// checkDeliveryHeader checks the header by which a webhook deduplicates.
func checkDeliveryHeader(v *verdict.Sheet, e service.Endpoint) {
	for _, p := range e.Parameters {
		if p.In == "header" && p.Required && strings.EqualFold(p.Name, e.Idempotency.ID) {
			v.PassRead(p.Position, "the webhook requires the header %s", p.Name)
			return
		}
	}
	v.Missing(e, e.Position, "%s %s deduplicates by the header %s, but does not require it; declare it as a required parameter", e.Method, e.Path, e.Idempotency.ID)
}

// checkKeyRead checks the code of an operation that requires the header. The suspect is a
// handler that lint reports and that may serve the operation, or nil.
func checkKeyRead(s *target, v *verdict.Sheet, e service.Endpoint, suspect *keylessHandler, by keyReader) {
	const required = "the Idempotency-Key header is required"
	key, _ := e.Key()
	code := s.read.Code
	gap, observing := slices.IndexFunc(code.Findings, isGap), libraryUses(s, codefacts.Observes, "")
	switch {
	case suspect != nil: // a view: the failure of the handler is the finding
		v.Inconclusive(suspect.Position, "%s reads no key, and its route fits this operation as well as others", suspect.Subject).View("rfc/key-001")
	case gap >= 0:
		restateGap(v, code.Findings[gap])
	case by.Key == codefacts.IgnoresKey && by.certain:
		one := v.Fail(by.HandlerAt, "%s handles %s %s but reads no idempotency key; read the Idempotency-Key header in the handler or its middleware", by.Handler, e.Method, e.Path).
			Because(by.Position, "the route").Because(e.Position, "the operation")
		one.Key, one.Values = keylessCode, []string{by.Handler}
	case by.Key == codefacts.IgnoresKey:
		v.Inconclusive(by.HandlerAt, "%s reads no idempotency key and may handle %s %s; read the key, or register the route with its method and whole path", by.Handler, e.Method, e.Path).
			Because(by.Position, "the route").Key = unclearCode
	case by.TooLarge:
		v.Inconclusive(by.Position, "the module is too large to prove that a middleware covers %s %s; read the key in the handler, or file an exception", e.Method, e.Path).Key = unclearCode
	case by.Key == codefacts.MayReadKey:
		v.Inconclusive(by.Position, "cannot tell whether the code of %s %s requires the key; refuse a request without the Idempotency-Key header in the handler or its middleware", e.Method, e.Path).Key = unclearCode
	case len(observing) > 0:
		v.Inconclusive(observing[0].Position, "the middleware may serve %s %s without a key; remove Observe once all clients send one", e.Method, e.Path).Lacking().Key = unclearCode
	case by.Key == codefacts.ReadsKey && by.certain:
		v.PassRead(key.Position, required).Because(by.Position, "the route reads the key")
	case by.Key == codefacts.ReadsKey:
		v.Pass(key.Position, required+", but the code that reads it may serve another operation").Because(by.Position, "the route")
	case code.Unread:
		v.Pass(key.Position, required+", but the Go code was not analysed")
	case code.Analysed:
		v.Pass(key.Position, required+", but no Go code was found to read it")
	default:
		v.PassRead(key.Position, required)
	}
}
