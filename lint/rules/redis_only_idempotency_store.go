package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// RedisOnlyIdempotencyStore is a record of handled keys that may forget.
var RedisOnlyIdempotencyStore = evctl.Rule{
	ID:       "lint/redis-only-idempotency-store",
	Severity: evctl.Warning,
	Doc: `Idempotency keys are stored only in a cache.

A cache evicts and expires entries, and loses recent writes in a failover. It also cannot be updated atomically with the
database. A crash between the two writes leaves a key without its work, or work without its key, so a retry either does
nothing or repeats everything.

The same holds for a consumer whose only deduplication is ` + "`SETNX`" + `: after a crash, the redelivered message is skipped, and
after the key expires, a replay repeats the work. A key that is deleted after the work is a lock, and is not reported.

Store the key in a database table with a unique constraint, and insert it in the transaction that does the work. A cache
in front of that table is fine.
For Go and PostgreSQL, [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md)
does this for requests, and [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) for messages.`,
}

func checkRedisOnlyIdempotencyStore(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if !keys.About(f) {
			if guard := consumerGuard(f); guard != nil {
				finding := f.About(RedisOnlyIdempotencyStore.At(guard.Site.Pos, "%s deduplicates messages only in a cache (%s)", f.Name, guard.Sink), guard)
				finding.Path, finding.Key = guard.Sink, codefacts.ConsumerKey+finding.Key
				finding.Remedy = "insert the message's id into an inbox table, in the transaction that does the work; see evctl's pavedroad/inbox (docs/library/inbox.md)"
				report(finding, guard.Confidence)
			}
			continue
		}
		if keepsKeys(f) {
			continue
		}
		guard, sure := cacheGuard(f)
		if guard == nil || slices.ContainsFunc(guard.Through(), guardsKeys) {
			continue // told where it is done
		}
		finding := f.About(RedisOnlyIdempotencyStore.At(guard.Site.Pos, "%s stores idempotency keys only in a cache (%s)", f.Name, guard.Sink), guard)
		finding.Path = guard.Sink
		finding.Remedy = "insert the key into a table, in the transaction that does the work; see evctl's pavedroad/idempotency (docs/library/idempotency.md)"
		report(finding, sure)
	}
}

// guardsKeys reports whether a function takes a key by itself, unlike the Get or the Set of a store.
func guardsKeys(f *link.Func) bool {
	guard, _ := cacheGuard(f)
	return keys.About(f) && (guard != nil || keepsKeys(f))
}

// consumerGuard returns the set-if-absent in a cache that is a consumer's only
// deduplication, or nil.
func consumerGuard(f *link.Func) *link.Effect {
	i := slices.IndexFunc(f.Effects, func(e *link.Effect) bool { return e.Kind == catalog.CacheGuard && perMessage(e.Site) })
	if i < 0 || slices.ContainsFunc(f.Effects, func(e *link.Effect) bool { return e.Ignore || isInbox(e.Table) || releases(e) }) {
		return nil
	}
	guard := f.Effects[i]
	if slices.ContainsFunc(guard.Through(), func(g *link.Func) bool { return keys.About(g) || consumes(g) }) {
		return nil // reported there
	}
	if !slices.ContainsFunc(f.Sites[guard.Site.Index:], func(s *link.Site) bool { return keys.Lasting(s) != nil }) || followsWork(guard) {
		return nil
	}
	return guard
}

// followsWork reports whether a set-if-absent comes after lasting effects and before none. Such a
// call fills a cache and guards nothing.
func followsWork(guard *link.Effect) (follows bool) {
	lasting := func(s *link.Site) bool { return keys.Lasting(s) != nil }
	for e := guard; e != nil; e = e.Next {
		sites := e.Site.In.Sites
		if slices.ContainsFunc(sites[e.Site.Index+1:], lasting) {
			return false
		}
		follows = follows || slices.ContainsFunc(sites[:e.Site.Index], lasting)
	}
	return follows
}

// perMessage reports whether a site runs for each message: in a handler, after a
// fetch, or before an acknowledgement.
func perMessage(s *link.Site) bool {
	return s.In.Consumer || slices.ContainsFunc(s.In.Sites, func(other *link.Site) bool {
		return keys.Lasting(other) == nil && !relay.Starts(s, other) &&
			(has(other, catalog.Fetch) && s.Turn.Has(other.Index) || has(other, catalog.Ack) && other.Turn.Has(s.Index))
	})
}

// releases reports whether an effect deletes a cache key when nothing failed, as
// the holder of a lock does.
func releases(e *link.Effect) bool {
	if e.Kind != catalog.CacheWrite || !slices.Contains([]string{"Del", "Unlink", "Delete"}, e.Func[strings.LastIndexByte(e.Func, '.')+1:]) {
		return false
	}
	for ; e != nil; e = e.Next {
		if len(e.Site.Arms) > 0 {
			return false
		}
	}
	return true
}

// keepsKeys reports whether a function also writes keys to a table.
func keepsKeys(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.IsWrite() && catalog.IsKeyName(e.Table) })
	})
}

// cacheGuard returns the effect that takes a key in a cache: in one step, or by
// a read and a write behind it.
func cacheGuard(f *link.Func) (*link.Effect, link.Confidence) {
	var read *link.Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			switch {
			case e.Kind == catalog.CacheGuard:
				return e, e.Confidence
			case e.Kind == catalog.CacheRead && read == nil:
				read = e
			case e.Kind == catalog.CacheWrite && read != nil && s.Before.Has(read.Site.Index):
				return e, min(e.Confidence, read.Confidence)
			}
		}
	}
	return nil, link.Low
}
