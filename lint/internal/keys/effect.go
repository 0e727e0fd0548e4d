package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the predicates on linked effects. They overlap, because they answer different questions:
//
//   - [Lasts] asks whether a repeat may do harm. A publish counts, and a write to a cache does not.
//   - stores asks whether a later attempt can read a value back. A write to a cache counts, and a publish does not.
//   - sends asks whether a value goes to another service, even if nothing changes there.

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

// hasLasting reports whether a site or its callees change state for good.
func hasLasting(s *link.Site) bool { return Lasting(s) != nil }

// changesState reports whether any site of a function changes state for good.
func changesState(f *link.Func) bool { return slices.ContainsFunc(f.Sites, hasLasting) }

// reaches reports whether a site or its callees have an effect of a kind.
func reaches(s *link.Site, kind catalog.Effect) bool {
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == kind })
}

// writesDatabase reports whether an effect writes a row, which may be that of an outbox or a queue.
func writesDatabase(e *link.Effect) bool {
	return e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == link.Queue
}

// stores reports whether an effect writes to a database or a cache.
func stores(e *link.Effect) bool {
	return writesDatabase(e) || e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard
}

// usesCache reports whether an effect reads or writes a cache. A guard is a conditional write, such as SETNX.
func usesCache(e *link.Effect) bool {
	return e.Kind == catalog.CacheRead || e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard
}

// usesStore reports whether an effect reads or writes a database or a cache.
func usesStore(e *link.Effect) bool {
	return stores(e) || usesCache(e) || e.Kind == catalog.Read || e.Kind == catalog.Query
}

// sends reports whether an effect passes a value to another service or to a broker.
func sends(e *link.Effect) bool {
	return e.Kind == catalog.Send || e.Kind == catalog.Mutate || e.Kind == catalog.RPC || e.Kind == catalog.Publish
}
