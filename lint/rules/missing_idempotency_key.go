package rules

import (
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// MissingIdempotencyKey is a request that changes something elsewhere and that
// the other side cannot tell from its repetition.
var MissingIdempotencyKey = evctl.Rule{
	ID:       "lint/missing-idempotency-key",
	Severity: evctl.Warning,
	Doc: `A request changes state in another system and carries no idempotency key.

After a timeout, the caller does not know whether the request succeeded. A retry by the caller, its own caller, a proxy
or a queue then charges, pays or ships twice.

Send a key that identifies the operation: generate it once, store it with the operation, and send the same key on every
attempt. In HTTP, use the ` + "`Idempotency-Key`" + ` header; many APIs have their own field.

The rule checks POST and PATCH requests, the SDKs of Stripe, Adyen, PayPal and Square, AWS operations that take a client
token, and RPCs whose names say that they move money. The key that a Stripe or AWS SDK generates covers only the SDK's own
retries, so it does not count. A gRPC key is any metadata pair, or a request field such as ` + "`request_id`" + `.

A payment is an error: an SDK call that moves money, an RPC such as ` + "`CreatePayment`" + `, or a POST to a path such as
` + "`/refunds`" + `. Other requests are warnings. A severity in ` + "`evctl.yaml`" + ` applies to both.

The rule skips read and sign-in paths (` + "`/search`" + `, ` + "`/oauth2/token`" + `) and services that take no key: chat, SMS and mail.
For generated clients, and for wrappers that are given an SDK's parameters, it checks their callers instead.`,
}

func checkMissingIdempotencyKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	keys := newKeyScope(p)
	for _, f := range p.Funcs {
		if f.Generated || f.Library {
			continue
		}
		for _, request := range unkeyed(keys, f) {
			e := request
			if e.Kind == catalog.Request {
				e = sendOf(f, e)
			}
			finding := f.About(MissingIdempotencyKey.At(e.Site.Pos, "%s changes state in another system (%s) without an idempotency key", f.Name, e.Path()), e)
			if isPayment(p, request) {
				finding.Severity = evctl.Error
			}
			finding.Path = e.Sink
			finding.Remedy = "send a key that identifies the operation and is the same on every attempt"
			report(finding, e.Confidence)
		}
	}
}

// readsByName reports whether a function is called as if it only read.
func readsByName(name string) bool {
	name = name[strings.LastIndexByte(name, '.')+1:]
	var words strings.Builder
	lower := false
	for _, r := range name {
		if lower && unicode.IsUpper(r) {
			words.WriteByte('-')
		}
		words.WriteRune(unicode.ToLower(r))
		lower = unicode.IsLower(r)
	}
	return catalog.IsSafePath(words.String())
}

// unkeyed returns the requests of a function that lack a key: the first call of
// each SDK function, and the first other request.
func unkeyed(keys keyScope, f *link.Func) []*link.Effect {
	var out []*link.Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if !needsKey(keys.Program, f, e) || takesNoKey(keys.Program, e) || keys.keyed(f, e) {
				continue
			}
			if !slices.ContainsFunc(out, func(o *link.Effect) bool { return o.Sink == e.Sink || !takesKey(o) && !takesKey(e) }) {
				out = append(out, e)
			}
		}
	}
	return out
}

// needsKey reports whether an effect is a request that changes something, and the
// function is the one that has to give it a key.
func needsKey(p *link.Program, f *link.Func, e *link.Effect) bool {
	switch e.Kind {
	case catalog.Request:
		return changes(p, e) && !readsByName(f.Name) && !readsByName(e.At().In.Name) && !decidedBelow(p, e) &&
			slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return has(s, catalog.Send) })
	case catalog.Mutate:
		if takesKey(e) {
			return changesAsVendor(p, e) && !isGivenParams(p, e) && (!toldBelow(e) || isGivenParams(p, e.Next))
		}
		return changesAsVendor(p, e) && !readsByName(f.Name) && !toldBelow(e)
	case catalog.RPC:
		return movesMoney(procedure(p, e)) && !toldBelow(e)
	}
	return false
}

// isGivenParams reports whether the parameters of an SDK call come from the caller.
func isGivenParams(p *link.Program, e *link.Effect) bool {
	return p.Role(e, catalog.Value).Kind == effects.Param
}

func has(s *link.Site, kind catalog.Effect) bool {
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == kind })
}

// changes reports whether a request has a method that changes something and
// that nobody may repeat, and a path that does not say otherwise.
func changes(p *link.Program, e *link.Effect) bool {
	method := p.Role(e, catalog.Method)
	if method.Kind != effects.Const || method.Text != http.MethodPost && method.Text != http.MethodPatch {
		return false
	}
	path := p.Role(e, catalog.Path)
	return path.Kind != effects.Const || !catalog.IsSafePath(path.Text)
}

// changesAsVendor is changes for a call that is a request of its own.
func changesAsVendor(p *link.Program, e *link.Effect) bool {
	if method := p.Role(e, catalog.Method); method.Kind == effects.Const {
		return changes(p, e)
	}
	if method := e.At().Notes["method"]; method != "" && method != http.MethodPost && method != http.MethodPatch {
		return false
	}
	path := p.Role(e, catalog.Path)
	return path.Kind != effects.Const || !catalog.IsSafePath(path.Text)
}

// decidedBelow reports whether a function between knows what the request is, and
// sends it.
func decidedBelow(p *link.Program, e *link.Effect) bool {
	if e.Next == nil {
		return false
	}
	below := e.Next.Site.In
	return !below.Generated && p.Role(e.Next, catalog.Method).Kind == effects.Const &&
		slices.ContainsFunc(below.Sites, func(s *link.Site) bool { return has(s, catalog.Send) })
}

// toldBelow reports whether a function between is written by hand.
func toldBelow(e *link.Effect) bool {
	return slices.ContainsFunc(e.Through(), func(f *link.Func) bool { return !f.Generated })
}

// sendOf returns the effect that sends a request, or the request's own.
func sendOf(f *link.Func, request *link.Effect) *link.Effect {
	for _, s := range f.Sites[request.Site.Index:] {
		for _, e := range s.Effects {
			if e.Kind == catalog.Send {
				return e
			}
		}
	}
	return request
}
