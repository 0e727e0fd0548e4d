package rules

// This file recognises the ways in which code deduplicates its work.

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// useInbox is the remedy for a consumer that does not deduplicate reliably.
const useInbox = "insert the message's id into an inbox table, in the transaction that does the work"

// isDeduplicated reports whether the function that does the work remembers the messages that it has handled.
// The function or a callee may use an inbox table, a cache, or an insert that detects a duplicate.
// A lookup or an upsert of other data does not count.
func isDeduplicated(tracer *keys.Tracer, work *link.Effect) bool {
	return anyEffect(work.Site.In.Sites, func(e *link.Effect) bool {
		switch {
		case isInbox(e.Table):
			return true
		case e.Kind == catalog.CacheGuard: // a set-if-absent, such as SETNX
			return !takesLock(e)
		case e.Kind == catalog.CacheRead:
			return !takesLock(e) && marksInCache(e, work)
		}
		// An insert that accepts a duplicate protects itself. It protects other work only if the code learns its outcome.
		isTheWork := e.At() == work.At() // both end at the same library call
		return toleratesDuplicate(e) && (isTheWork || showsOutcome(tracer, e))
	})
}

// takesLock reports whether an effect on a cache is in a callee that is named for a lock.
// A lock is released after the work, so it does not remember a message.
func takesLock(e *link.Effect) bool {
	return slices.ContainsFunc(e.Through(), func(f *link.Func) bool { return hasAny(nameWords(f.Name), "lock", "locker", "mutex") })
}

// marksInCache reports whether the function that looks into a cache then writes to that cache, to mark the message
// as handled. A write that only caches loaded data before the work is no such mark:
//
//	if !cache.Get(id, &user) { user = db.Load(id); cache.Set(id, user) }
//	work(user)
func marksInCache(lookup, work *link.Effect) bool {
	sites := work.Site.In.Sites
	return anyEffect(sites, func(write *link.Effect) bool {
		storesKey := write.Kind == catalog.CacheWrite && !deletesKey(write)
		if !storesKey || !mayShareCache(lookup, write) || runsBefore(write, lookup) {
			return false
		}
		loadsForWrite := func(load *link.Effect) bool {
			return isKind(load, catalog.Read, catalog.Send, catalog.RPC) && runsBefore(lookup, load) && runsBefore(load, write)
		}
		fillsCache := runsBefore(write, work) && anyEffect(sites, loadsForWrite)
		return !fillsCache
	})
}

// deletesKey reports whether an effect removes a key from a cache.
func deletesKey(e *link.Effect) bool {
	return e.Kind == catalog.CacheWrite && isOneOf(unqualified(e.Func), "Del", "Unlink", "Delete")
}

// showsOutcome reports whether the code learns if a statement has changed a row: it reads
// the count of affected rows, or runs the statement as a query, as for INSERT … RETURNING.
func showsOutcome(tracer *keys.Tracer, e *link.Effect) bool {
	return tracer.CountsRows(e) || containsAny(e.Sink, ".Query", ".Get")
}

// followsTransition reports whether a function in an effect's call chain first locks a row, reads its state and
// changes that state. A repeat then probably stops at the new state.
func followsTransition(effect *link.Effect) bool {
	for e := effect; e != nil; e = e.Next {
		earlier := sitesBefore(e.Site)
		for update := range effectsAt(earlier) {
			locksAndReads := func(read *link.Effect) bool {
				return relay.ChangesLockedState(read, update) && runsBefore(read, update)
			}
			if anyEffect(earlier, locksAndReads) {
				return true
			}
		}
	}
	return false
}
