package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// maxKeyDepth bounds how many calls lie between a key and the request or the
// retry that it belongs to.
const maxKeyDepth = 4

// A keyScope finds whether an idempotency key reaches a request.
type keyScope struct {
	*link.Program
	outer       map[string]*link.Func // by key: the functions that hold a closure
	transport   bool                  // a RoundTripper gives each HTTP request a key
	interceptor bool                  // a client interceptor gives each RPC a key
}

func newKeyScope(p *link.Program) keyScope {
	k := keyScope{Program: p, outer: map[string]*link.Func{}}
	for _, f := range p.Funcs {
		if f.Outer != "" {
			k.outer[f.Outer] = nil
		}
		k.transport = k.transport || strings.HasSuffix(f.Name, ".RoundTrip") && setsKey(p, f) ||
			slices.ContainsFunc(f.Sites, func(s *link.Site) bool { return s.Notes[note.Role] == note.RoleTransport })
		k.interceptor = k.interceptor || slices.ContainsFunc(f.Params, func(param effects.Parameter) bool {
			return param.Type == "google.golang.org/grpc.UnaryInvoker"
		}) && setsKey(p, f)
	}
	for _, f := range p.Funcs {
		if _, ok := k.outer[f.Key]; ok {
			k.outer[f.Key] = f
		}
	}
	return k
}

// keyed reports whether a key reaches a request of the function.
func (k keyScope) keyed(f *link.Func, e *link.Effect) bool {
	for ; f != nil; f = k.outer[f.Outer] {
		switch {
		case takesKey(e):
			if k.keysParams(f, e) || k.inContext(f, 0) {
				return true
			}
		case setsKey(k.Program, f) || k.CarriesKey(f):
			return true
		case e.Kind == catalog.RPC:
			if k.interceptor || k.inContext(f, 0) || anyEffect(f.Sites, func(set *link.Effect) bool { return keyName(k.Program, set) == note.RequestID }) {
				return true
			}
		case k.transport:
			return true
		}
	}
	return false
}

// takesKey reports whether an effect is a call of an SDK that has one place for
// its key. A reference or an event id among its parameters is not a key.
func takesKey(e *link.Effect) bool { return e.At().Notes[note.Keyed] != "" }

// keysParams reports whether the function sets a key for an SDK call, and not
// only for its other calls.
func (k keyScope) keysParams(f *link.Func, call *link.Effect) bool {
	params := k.Role(call, catalog.Value)
	return anyEffect(f.Sites, func(set *link.Effect) bool {
		name := keyName(k.Program, set)
		if !catalog.IsKeyName(name) || strings.Contains(strings.ToLower(name), "reference") {
			return false
		}
		if set.At().Site.Has(catalog.Mutate) { // the key is an argument of the call
			return set.At() == call.At()
		}
		if set.Site == call.Site || call.Site.In != f {
			return true
		}
		holder := set.Site.Recv
		if set.Next != nil {
			if anyEffect([]*link.Site{set.Site}, takesKey) {
				return sameValue(params, effects.Value{Kind: effects.Result, Index: set.Site.Index})
			}
			holder = effects.Value{Kind: effects.Result, Index: set.Site.Index}
		}
		return sameValue(holder, params) || !anyEffect(f.Sites, func(other *link.Effect) bool {
			return other.Kind == catalog.Mutate && takesKey(other) && sameValue(holder, k.Role(other, catalog.Value))
		})
	})
}

func sameValue(a, b effects.Value) bool {
	return a.Kind != effects.Unknown && a.Kind == b.Kind && a.Index == b.Index && a.Text == b.Text && a.Of == b.Of
}

// inContext reports whether every caller puts a key into the context before it
// calls the function.
func (k keyScope) inContext(f *link.Func, depth int) bool {
	return depth < maxKeyDepth && len(f.Callers) > 0 && !slices.ContainsFunc(f.Callers, func(s *link.Site) bool {
		return !anyEffect(s.In.Sites[:s.Index], func(set *link.Effect) bool {
			return set.At().Notes[note.Context] != "" && catalog.IsKeyName(keyName(k.Program, set))
		}) && !k.inContext(s.In, depth+1)
	})
}

// setsKey reports whether a function gives a key to what it sends, or the id of
// the event that it tells of.
func setsKey(p *link.Program, f *link.Func) bool {
	return anyEffect(f.Sites, func(e *link.Effect) bool {
		name := keyName(p, e)
		return catalog.IsKeyName(name) || catalog.IsEventID(name)
	})
}

// keyName returns the name of the header or field that an effect sets. It
// returns "" if the effect sets none, or an SDK's key argument is empty.
func keyName(p *link.Program, e *link.Effect) string {
	if e.Kind != catalog.SetKey {
		return ""
	}
	if e.At().Site.Has(catalog.Mutate) {
		if v := p.Role(e, catalog.Value); v.Kind == effects.Const && v.Text == "" {
			return ""
		}
	}
	return p.Role(e, catalog.Key).Text
}

func anyEffect(sites []*link.Site, match func(*link.Effect) bool) bool {
	return slices.ContainsFunc(sites, func(s *link.Site) bool { return slices.ContainsFunc(s.Effects, match) })
}
