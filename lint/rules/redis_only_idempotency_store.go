package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// RedisOnlyIdempotencyStore reports handled keys or messages that are recorded only in a cache, which may forget them.
var RedisOnlyIdempotencyStore = evctl.Rule{
	ID:       "lint/redis-only-idempotency-store",
	Severity: evctl.Warning,
	Doc: `Idempotency keys are stored only in a cache.

A cache evicts and expires entries, and loses recent writes in a failover. It also cannot be updated atomically with the
database. A crash between the two writes leaves a key without its work, or work without its key, so a retry either does
nothing or repeats everything.

Store the key in a database table with a unique constraint, and insert it in the transaction that does the work. A cache
in front of that table is fine.
For Go and PostgreSQL, [pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md)
does this for requests, and [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) for messages.

The rule also reports a consumer whose only deduplication is ` + "`SETNX`" + `: after a crash, the redelivered message is skipped, and
after the key expires, a replay repeats the work. A key that is deleted after the work is a lock, and is not reported.`,
}

func checkRedisOnlyIdempotencyStore(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		if keys.About(f) { // the function is about idempotency keys, so any claim in a cache counts
			checkKeyStore(f, report)
		} else { // only the function's place in a consumer can show that it deduplicates
			checkMessageStore(f, report)
		}
	}
}

// checkKeyStore reports a function about idempotency keys that claims them only in a cache.
func checkKeyStore(f *link.Func, report func(evctl.Finding, link.Confidence)) {
	if storesKeysInTable(f) {
		return
	}
	claim, confidence := cacheClaim(f)
	if claim == nil || slices.ContainsFunc(claim.Through(), claimsKeys) { // such a callee is judged itself
		return
	}
	finding := f.About(RedisOnlyIdempotencyStore.At(claim.Site.Pos, "%s stores idempotency keys only in a cache (%s)", f.Name, claim.Sink), claim)
	finding.Path = claim.Sink
	finding.Remedy = "insert the key into a table, in the transaction that does the work"
	report(finding, confidence)
}

// cacheClaim returns the effect that claims a key in a cache, so that a repeat finds the key taken.
// That is a set-if-absent, such as SETNX, or a write after a read. Without one, the effect is nil.
func cacheClaim(f *link.Func) (*link.Effect, link.Confidence) {
	var read *link.Effect
	for e := range effectsAt(f.Sites) {
		switch {
		case e.Kind == catalog.CacheGuard:
			return e, e.Confidence
		case e.Kind == catalog.CacheRead && read == nil:
			read = e
		case e.Kind == catalog.CacheWrite && read != nil && mayFollow(e.Site, read.Site):
			return e, min(e.Confidence, read.Confidence)
		}
	}
	return nil, link.Low
}

// claimsKeys reports whether a function is about idempotency keys, and claims them in a cache or stores them in a table.
// A store's plain Get or Set method does neither.
func claimsKeys(f *link.Func) bool {
	claim, _ := cacheClaim(f)
	return keys.About(f) && (claim != nil || storesKeysInTable(f))
}

func storesKeysInTable(f *link.Func) bool {
	return anyEffect(f.Sites, func(e *link.Effect) bool { return e.IsWrite() && catalog.IsKeyName(e.Table) })
}

// checkMessageStore reports a consumer whose only deduplication is a set-if-absent in a cache.
func checkMessageStore(f *link.Func, report func(evctl.Finding, link.Confidence)) {
	claim := firstEffect(f.Effects, func(e *link.Effect) bool { return e.Kind == catalog.CacheGuard && runsPerMessage(e.Site) })
	if claim == nil || !guardsWork(claim) {
		return
	}
	usesDatabase := slices.ContainsFunc(f.Effects, func(e *link.Effect) bool { return toleratesDuplicate(e) || isInbox(e.Table) })
	isLock := slices.ContainsFunc(f.Effects, releasesLock)
	isJudgedInCallee := slices.ContainsFunc(claim.Through(), func(callee *link.Func) bool { return keys.About(callee) || consumes(callee) })
	if usesDatabase || isLock || isJudgedInCallee {
		return
	}
	finding := f.About(RedisOnlyIdempotencyStore.At(claim.Site.Pos, "%s deduplicates messages only in a cache (%s)", f.Name, claim.Sink), claim)
	finding.Path, finding.Remedy = claim.Sink, useInbox
	finding.Key = codefacts.ConsumerKey + finding.Key
	report(finding, claim.Confidence)
}

// runsPerMessage reports whether a call site is in a message handler, after a fetch, or before an acknowledgement.
func runsPerMessage(s *link.Site) bool {
	return s.In.Consumer || slices.ContainsFunc(s.In.Sites, func(other *link.Site) bool {
		// A call that also does work, or that runs in a goroutine of its own, is a whole consumer.
		// Its fetch or acknowledgement is not about a message that s sees.
		if hasLastingEffect(other) || relay.Starts(s, other) {
			return false
		}
		followsFetch := leadsTo(other, catalog.Fetch) && followsInIteration(s, other)
		precedesAck := leadsTo(other, catalog.Ack) && followsInIteration(other, s)
		return followsFetch || precedesAck
	})
}

// guardsWork reports whether a set-if-absent may decide if the work, a lasting change of state, runs.
// The work must be in the call that leads to the set-if-absent, or after that call. Then the order decides:
//   - If work follows the set-if-absent in some function of the call chain, the work is guarded.
//   - Otherwise, if work precedes it in such a function, the set-if-absent merely fills a cache.
//   - Otherwise both are inside one call and their order is unknown, so the work may be guarded.
func guardsWork(claim *link.Effect) bool {
	hasWork := hasLastingEffect(claim.Site) || slices.ContainsFunc(sitesAfter(claim.Site), hasLastingEffect)
	if !hasWork {
		return false
	}
	followsWork := false
	for e := claim; e != nil; e = e.Next {
		if slices.ContainsFunc(sitesAfter(e.Site), hasLastingEffect) {
			return true
		}
		followsWork = followsWork || slices.ContainsFunc(sitesBefore(e.Site), hasLastingEffect)
	}
	return !followsWork
}

// releasesLock reports whether an effect deletes a cache key when nothing has failed, as the holder of a lock does.
func releasesLock(e *link.Effect) bool {
	if !deletesKey(e) {
		return false
	}
	for ; e != nil; e = e.Next {
		if onErrorPath(e.Site) {
			return false
		}
	}
	return true
}
