// Package keys finds what the functions and routes of a program do with idempotency keys.
package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// About reports whether a function deals with idempotency keys: it or its
// type or package is called so, or it reads one from a request.
func About(f *link.Func) bool {
	return catalog.IsKeyName(f.Key) || f.Request.BindsKey || slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		key := s.Roles[catalog.Key]
		return s.Site.Has(catalog.ReadKey) && key.Kind == effects.Const && catalog.IsKeyName(key.Text)
	})
}

// Handles reports whether a function, or one that it calls, reads a key, or
// hands on one that it did not make up.
func Handles(p *link.Program, f *link.Func) bool {
	return About(f) || slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
			return (e.Kind == catalog.ReadKey || e.Kind == catalog.SetKey && Minted(e.At().In, e.At().Roles[catalog.Value], 0) == nil) &&
				catalog.IsKeyName(p.Role(e, catalog.Key).Text) || catalog.IsKeyName(e.Table)
		})
	})
}

// Minted returns the site of the function that made the value at random, if
// one did.
func Minted(f *link.Func, v effects.Value, depth int) *link.Site {
	if depth > 4 {
		return nil
	}
	if v.Kind == effects.Result && v.Of == "" && v.Index < len(f.Sites) {
		s := f.Sites[v.Index]
		if s.Site.Has(catalog.NewID) || s.Site.Has(catalog.NewOrderedID) || returnsMinted(s, depth) {
			return s
		}
		if made := Minted(f, s.Recv, depth+1); made != nil { // id.String()
			return made
		}
		for _, arg := range s.Args { // stripe.String(id)
			if made := Minted(f, arg, depth+1); made != nil && len(s.Args) == 1 {
				return made
			}
		}
		return nil
	}
	if len(v.Parts) == 1 || v.Kind == effects.Const { // a text is random if one of its parts is
		for _, part := range v.Parts {
			if made := Minted(f, part, depth+1); made != nil {
				return made
			}
		}
	}
	return nil
}

// returnsMinted reports whether a site calls a function without arguments that
// returns nothing but random values: newKey().
func returnsMinted(s *link.Site, depth int) bool {
	return len(s.Args) == 0 && len(s.Targets) > 0 && !slices.ContainsFunc(s.Targets, func(t link.Target) bool {
		return len(t.Returns) == 0 || slices.ContainsFunc(t.Returns, func(v effects.Value) bool { return Minted(t.Func, v, depth+1) == nil })
	})
}

// Lasting returns what a site changes for good, here or elsewhere.
func Lasting(s *link.Site) *link.Effect {
	if i := slices.IndexFunc(s.Effects, Lasts); i >= 0 {
		return s.Effects[i]
	}
	return nil
}

// Lasts reports whether an effect changes something for good.
func Lasts(e *link.Effect) bool {
	return e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == catalog.Publish || e.Kind == catalog.Mutate
}
