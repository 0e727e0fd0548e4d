package rules

// This file finds where the idempotency key of an outgoing request comes from.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// maxKeyDepth limits the number of calls that a search follows. It applies to the search from
// a retry to its key, and to the search from a request to the parts of its URL.
const maxKeyDepth = 4

// keyOrigins traces the keys of a program's requests.
type keyOrigins struct {
	*link.Program
	tracer            *keys.Tracer
	hasKeyTransport   bool // a RoundTripper gives HTTP requests a key
	hasKeyInterceptor bool // a client interceptor gives RPCs a key
}

func newKeyOrigins(p *link.Program) keyOrigins {
	return keyOrigins{
		Program:           p,
		tracer:            keys.NewTracer(p),
		hasKeyTransport:   slices.ContainsFunc(p.Funcs, func(f *link.Func) bool { return addsKeyInTransport(p, f) }),
		hasKeyInterceptor: slices.ContainsFunc(p.Funcs, func(f *link.Func) bool { return addsKeyInInterceptor(p, f) }),
	}
}

// addsKeyInTransport reports whether a function is a RoundTripper that sets a key, or installs pavedroad's transport.
func addsKeyInTransport(p *link.Program, f *link.Func) bool {
	if strings.HasSuffix(f.Name, ".RoundTrip") && setsKey(p, f) {
		return true
	}
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return s.Notes[note.Role] == note.RoleTransport })
}

// addsKeyInInterceptor reports whether a function is a gRPC client interceptor that sets a key.
func addsKeyInInterceptor(p *link.Program, f *link.Func) bool {
	return hasParam(f, "google.golang.org/grpc.UnaryInvoker") && setsKey(p, f)
}

// originsOf returns the origins of the key that reaches a request, such as a parameter, a constant or a random generator.
// If a plain request has no key, but a RoundTripper or an interceptor may add one, the origin is unknown.
func (k keyOrigins) originsOf(request *link.Effect) []keys.Origin {
	origins := []keys.Origin{{Kind: keys.Absent}}
	for _, send := range sendsOf(request) {
		origins = k.tracer.Key(send, keyNameTest(request))
		if hasKey := !allOfKinds(origins, keys.Absent); hasKey {
			return origins
		}
	}
	switch {
	case hasKeyParameter(request): // an SDK expects the key in its own parameter
		return origins
	case request.Kind == catalog.RPC && k.hasKeyInterceptor:
		return []keys.Origin{{Kind: keys.Unknown, Text: "a client interceptor, which may add a key"}}
	case request.Kind != catalog.RPC && k.hasKeyTransport:
		return []keys.Origin{{Kind: keys.Unknown, Text: "a RoundTripper, which may add a key"}}
	}
	return origins
}

// keyNameTest returns the test for the fields and headers that the receiver of a request accepts as its key.
func keyNameTest(request *link.Effect) func(name string) bool {
	notes := request.Described().Notes
	return func(name string) bool {
		switch {
		case notes[note.NoKey] != "": // the SDK has no place for a key
			return false
		case notes[note.KeyName] != "": // the catalogue names the vendor's header or field
			return strings.EqualFold(name, notes[note.KeyName]) || catalog.IsKeyField(name)
		case hasKeyParameter(request): // an event id among the SDK's parameters is not a key
			return catalog.IsKeyField(name) || strings.EqualFold(name, "Idempotency-Key")
		}
		isRequestID := request.Kind == catalog.RPC && name == note.RequestID
		return isRequestID || isKeyOrEventID(name)
	}
}

// sendsOf returns the effects that may send a request. An SDK call or an RPC is its own send. A plain HTTP request
// is built first and sent later, so sendsOf searches the innermost function that does both:
//
//	req, _ := http.NewRequest(…) // the request
//	client.Do(req)               // the send
func sendsOf(request *link.Effect) (sends []*link.Effect) {
	if request.Kind != catalog.Request {
		return []*link.Effect{request}
	}
	if inCallee := sendsInCallee(request); len(inCallee) > 0 {
		return inCallee
	}
	for _, s := range request.Site.In.Sites[request.Site.Index:] {
		buildsNextRequest := len(sends) > 0 && leadsTo(s, catalog.Request)
		if buildsNextRequest {
			break
		}
		for _, e := range s.Effects {
			if e.Kind == catalog.Send {
				sends = append(sends, e)
			}
		}
	}
	return sends
}

// sendsInCallee returns the sends of a request that a callee both builds and sends.
// Each is a copy whose call chain starts at the request's own site.
func sendsInCallee(request *link.Effect) (sends []*link.Effect) {
	if isDirectCall(request) {
		return nil
	}
	for _, inCallee := range sendsOf(request.Next) {
		send := *request
		send.Kind, send.Next = catalog.Send, inCallee
		sends = append(sends, &send)
	}
	return sends
}

// allOfKinds reports whether each origin has one of the kinds.
func allOfKinds(origins []keys.Origin, kinds ...keys.Kind) bool {
	return !slices.ContainsFunc(origins, func(o keys.Origin) bool { return !slices.Contains(kinds, o.Kind) })
}

// ofKind returns the origins of one kind.
func ofKind(origins []keys.Origin, kind keys.Kind) []keys.Origin {
	return slices.DeleteFunc(slices.Clone(origins), func(o keys.Origin) bool { return o.Kind != kind })
}

// lacksKey reports whether a request has no key on any path. An empty key that a caller passes
// does not count as missing, because other code may fill in the caller's value.
func lacksKey(origins []keys.Origin) bool {
	isEmptyArgument := func(o keys.Origin) bool { return o.Kind == keys.Empty && o.Passed }
	return allOfKinds(origins, keys.Absent, keys.Empty) && !slices.ContainsFunc(origins, isEmptyArgument)
}

// hasKeyParameter reports whether an effect is a call of an SDK that has a dedicated place for its key,
// such as Stripe's IdempotencyKey. A reference or an event id among its other parameters is not a key.
func hasKeyParameter(e *link.Effect) bool { return e.Described().Notes[note.Keyed] != "" }

// setsKey reports whether a function sets a key, or the id of an event.
func setsKey(p *link.Program, f *link.Func) bool {
	return anyEffect(f.Sites, func(e *link.Effect) bool { return isKeyOrEventID(keyName(p, e)) })
}

func isKeyOrEventID(name string) bool { return catalog.IsKeyName(name) || catalog.IsEventID(name) }

// keyName returns the name of the header or field that an effect sets, or "".
func keyName(p *link.Program, e *link.Effect) string {
	if e.Kind != catalog.SetKey {
		return ""
	}
	return p.Role(e, catalog.Key).Text
}
