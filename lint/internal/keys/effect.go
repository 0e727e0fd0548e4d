package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the predicates on linked effects.

// Lasting returns the first effect by which a site changes state for good, here or elsewhere, or nil.
func Lasting(s *link.Site) *link.Effect {
	if i := slices.IndexFunc(s.Effects, Lasts); i >= 0 {
		return s.Effects[i]
	}
	return nil
}

// Lasts reports whether an effect changes state for good.
func Lasts(e *link.Effect) bool {
	return e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == catalog.Publish || e.Kind == catalog.Mutate
}

func hasLasting(s *link.Site) bool { return Lasting(s) != nil }

func changesState(f *link.Func) bool { return slices.ContainsFunc(f.Sites, hasLasting) }

// reaches reports whether a site or its callees have an effect of a kind.
func reaches(s *link.Site, kind catalog.Effect) bool {
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == kind })
}

func writesDatabase(e *link.Effect) bool {
	return e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == link.Queue
}

// stores reports whether an effect writes to a database or a cache.
func stores(e *link.Effect) bool {
	return writesDatabase(e) || e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard
}

func usesCache(e *link.Effect) bool {
	return e.Kind == catalog.CacheRead || e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard
}

// usesStore reports whether an effect reads or writes a database or a cache.
func usesStore(e *link.Effect) bool {
	return stores(e) || usesCache(e) || e.Kind == catalog.Read || e.Kind == catalog.Query
}

func sends(e *link.Effect) bool {
	return e.Kind == catalog.Send || e.Kind == catalog.Mutate || e.Kind == catalog.RPC || e.Kind == catalog.Publish
}
