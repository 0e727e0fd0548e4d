package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// maxKeyDepth bounds how many calls lie between a key and the request or the
// retry that it belongs to.
const maxKeyDepth = 4

// keyOrigins finds where the idempotency key of a request comes from.
type keyOrigins struct {
	*link.Program
	tracer      *keys.Tracer
	transport   bool // a RoundTripper gives HTTP requests a key
	interceptor bool // a client interceptor gives RPCs a key
}

func newKeyOrigins(p *link.Program) keyOrigins {
	k := keyOrigins{Program: p, tracer: keys.NewTracer(p)}
	for _, f := range p.Funcs {
		k.transport = k.transport || strings.HasSuffix(f.Name, ".RoundTrip") && setsKey(p, f) ||
			slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return s.Notes[note.Role] == note.RoleTransport })
		k.interceptor = k.interceptor || slices.ContainsFunc(f.Params, func(param effects.Parameter) bool {
			return param.Type == "google.golang.org/grpc.UnaryInvoker"
		}) && setsKey(p, f)
	}
	return k
}

// of returns the origins of the key that reaches a request.
func (k keyOrigins) of(e *link.Effect) []keys.Origin {
	origins := []keys.Origin{{Kind: keys.Absent}}
	for _, send := range sends(e) {
		if origins = k.tracer.Key(send, keyOf(e)); !only(origins, keys.Absent) {
			return origins
		}
	}
	switch {
	case takesKey(e):
	case e.Kind == catalog.RPC && k.interceptor:
		return []keys.Origin{{Kind: keys.Unknown, Text: "a client interceptor, which may add a key"}}
	case e.Kind != catalog.RPC && k.transport:
		return []keys.Origin{{Kind: keys.Unknown, Text: "a RoundTripper, which may add a key"}}
	}
	return origins
}

// keyOf returns the test for the fields and headers that the receiver of a request takes for its key.
func keyOf(e *link.Effect) func(name string) bool {
	notes := e.Described().Notes
	return func(name string) bool {
		switch {
		case notes[note.NoKey] != "":
			return false
		case notes[note.KeyName] != "":
			return strings.EqualFold(name, notes[note.KeyName]) || catalog.IsKeyField(name)
		case takesKey(e):
			return catalog.IsKeyField(name) || strings.EqualFold(name, "Idempotency-Key")
		}
		return catalog.IsKeyName(name) || catalog.IsEventID(name) || e.Kind == catalog.RPC && name == note.RequestID
	}
}

// sends returns the effects that may send a request, from the innermost function that builds and sends it.
func sends(e *link.Effect) (out []*link.Effect) {
	if e.Kind != catalog.Request {
		return []*link.Effect{e}
	}
	if e.Next != nil {
		for _, below := range sends(e.Next) {
			send := *e
			send.Kind, send.Next = catalog.Send, below
			out = append(out, &send)
		}
		if len(out) > 0 {
			return out
		}
	}
	for _, s := range e.Site.In.Sites[e.Site.Index:] {
		if len(out) > 0 && has(s, catalog.Request) {
			break
		}
		for _, send := range s.Effects {
			if send.Kind == catalog.Send {
				out = append(out, send)
			}
		}
	}
	return out
}

// only reports whether each origin has one of the kinds.
func only(origins []keys.Origin, kinds ...keys.Kind) bool {
	return !slices.ContainsFunc(origins, func(o keys.Origin) bool { return !slices.Contains(kinds, o.Kind) })
}

// lacksKey reports whether no path gives a request a key. An empty key from a caller is not
// certain: the caller's value may be filled elsewhere.
func lacksKey(origins []keys.Origin) bool {
	return only(origins, keys.Absent, keys.Empty) && !slices.ContainsFunc(origins, func(o keys.Origin) bool { return o.Kind == keys.Empty && o.Passed })
}

// takesKey reports whether an effect is a call of an SDK that has one place for
// its key. A reference or an event id among its parameters is not a key.
func takesKey(e *link.Effect) bool { return e.Described().Notes[note.Keyed] != "" }

// setsKey reports whether a function sets a key, or the id of an event.
func setsKey(p *link.Program, f *link.Func) bool {
	return anyEffect(f.Sites, func(e *link.Effect) bool {
		name := keyName(p, e)
		return catalog.IsKeyName(name) || catalog.IsEventID(name)
	})
}

// keyName returns the name of the header or field that an effect sets, or "".
func keyName(p *link.Program, e *link.Effect) string {
	if e.Kind != catalog.SetKey {
		return ""
	}
	return p.Role(e, catalog.Key).Text
}

func anyEffect(sites []*link.Site, match func(*link.Effect) bool) bool {
	return slices.ContainsFunc(sites, func(s *link.Site) bool { return slices.ContainsFunc(s.Effects, match) })
}
