// Package keys finds how the functions and routes of a program use idempotency keys.
// A [Tracer] classifies the key of an outgoing request or the id of an event, and an [Index] tells whether a route reads the key
// of an incoming one. Both leave the traversal of values to package trace.
//
// Terms:
//   - An operation, such as one payment, may take several attempts. A repeat is any attempt after the first.
//   - A key is fresh if each attempt generates a new one, and stable if all attempts have the same one.
//   - The origins of a value are its alternatives, one for each kind of path. Each has a [Kind].
//   - To mix two values is to compute one value from both, as in prefix + id. The greater kind wins.
//   - A store is a database or a cache, and a lookup is a read from a store.
package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// About reports whether a function deals with idempotency keys: the function, its
// type or its package is named for them, or the function reads one from a request.
func About(f *link.Func) bool {
	return catalog.IsKeyName(f.Key) || f.Request.BindsKey || slices.ContainsFunc(f.Sites, readsKeyByName)
}

func readsKeyByName(s *link.Site) bool {
	name := s.Roles[catalog.Key]
	return s.Site.Has(catalog.ReadKey) && name.Kind == effects.Const && catalog.IsKeyName(name.Text)
}

// Handles reports whether a function or one of its callees reads a key, or passes on a key that it has not generated.
func Handles(p *link.Program, f *link.Func) bool {
	return About(f) || slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return usesKey(p, e) })
	})
}

// usesKey reports whether an effect reads a key, passes one on, or uses a table of keys.
func usesKey(p *link.Program, e *link.Effect) bool {
	if catalog.IsKeyName(e.Table) {
		return true
	}
	passesOn := e.Kind == catalog.SetKey && !setsGeneratedValue(e.At())
	if e.Kind != catalog.ReadKey && !passesOn {
		return false
	}
	return catalog.IsKeyName(p.Role(e, catalog.Key).Text)
}

// setsGeneratedValue reports whether a site sets a header or field to a random value that its own function generates.
func setsGeneratedValue(s *link.Site) bool { return Minted(s.In, s.Roles[catalog.Value]) != nil }
