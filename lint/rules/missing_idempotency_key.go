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

The rule checks POST and PATCH requests, vendor SDKs, and RPCs whose names suggest that they move money. It skips read
and sign-in paths (` + "`/search`" + `, ` + "`/oauth2/token`" + `). For generated clients, it checks their callers instead.`,
}

func checkMissingIdempotencyKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	if setsKeyInTransport(p) {
		return
	}
	for _, f := range p.Funcs {
		if f.Generated || f.Library || setsKey(p, f) || p.CarriesKey(f) || readsByName(f.Name) {
			continue
		}
		e := unkeyed(p, f)
		if e == nil {
			continue
		}
		finding := f.About(MissingIdempotencyKey.At(e.Site.Pos, "%s changes state in another system (%s) without an idempotency key", f.Name, e.Path()), e)
		finding.Path = e.Sink
		finding.Remedy = "send a key that identifies the operation and is the same on every attempt"
		report(finding, e.Confidence)
	}
}

// setsKeyInTransport reports whether the program has a RoundTripper that gives
// each request a key.
func setsKeyInTransport(p *link.Program) bool {
	return slices.ContainsFunc(p.Funcs, func(f *link.Func) bool {
		return strings.HasSuffix(f.Name, ".RoundTrip") && setsKey(p, f)
	})
}

// setsKey reports whether a function gives a key to what it sends, or the id of
// the event that it tells of.
func setsKey(p *link.Program, f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
			name := p.Role(e, catalog.Key).Text
			return e.Kind == catalog.SetKey && (catalog.IsKeyName(name) || catalog.IsEventID(name))
		})
	})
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

// unkeyed returns what a function sends that changes something, and that no
// function below it, but for generated ones, has sent.
func unkeyed(p *link.Program, f *link.Func) *link.Effect {
	sends := slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return has(s, catalog.Send) })
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			switch e.Kind {
			case catalog.Request:
				if sends && changes(p, e) && !decidedBelow(p, e) && !readsByName(e.At().In.Name) {
					return sendOf(f, e)
				}
			case catalog.Mutate:
				if e.At().Notes["minted"] == "" && e.At().Notes["kind"] == "" && changesAsVendor(p, e) && !toldBelow(e) {
					return e
				}
			case catalog.RPC:
				if movesMoney(procedure(p, e)) && !toldBelow(e) {
					return e
				}
			}
		}
	}
	return nil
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

// procedure returns the name of a remote procedure.
func procedure(p *link.Program, e *link.Effect) string {
	path := p.Role(e, catalog.Path).Text
	return path[strings.LastIndexAny(path, "/.")+1:]
}

// movesMoney reports whether a remote procedure by its name does what nobody
// wants twice.
func movesMoney(name string) bool {
	name = strings.ToLower(name)
	for _, verb := range [...]string{"charge", "refund", "payout", "transfer", "capture", "withdraw", "deposit", "pay", "debit", "credit"} {
		if strings.HasPrefix(name, verb) {
			return true
		}
	}
	return false
}
