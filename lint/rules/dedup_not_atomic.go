package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/transaction"
	"github.com/evctl/evctl/lint/link"
)

// DedupNotAtomic reports a message or request that is marked as handled outside the transaction of its work.
var DedupNotAtomic = evctl.Rule{
	ID:       "lint/dedup-not-atomic",
	Severity: evctl.Error,
	Doc: `A consumer checks whether it has handled a message, does the work, and marks the message as handled in a separate step.

After a crash between the work and the mark, the next delivery repeats the work. Two concurrent deliveries both find no
mark, and both do the work.

Insert the message id into an inbox table in the transaction that does the work. A unique constraint then rejects the
duplicate.
For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) does this.

Lint needs the cache lookup, the work and the mark as separate calls in a function that fetches or acknowledges messages, is called
with the fetched message, or is passed to a consumer as its handler. In any other helper, the same three calls may be an ordinary cache,
so neither this rule nor CON-002 reports them.

The rule also reports a handler of pavedroad/inbox or pavedroad/idempotency that writes through the connection pool or
in a transaction of its own. The library's record then commits apart from the work. Use the library's transaction.
A write whose transaction cannot be followed is undecided. So are a write outside it on an error path, and a handler
that commits or rolls back the library's transaction.

A write in a goroutine is undecided too, unless the write is outside the transaction and the handler waits for it.
` + "`Wrap`" + ` covers the router that it is given, with its groups and mounted routers. If lint cannot tell a route's router or
method, a write outside the transaction is undecided.

While a write is undecided, the clauses that rest on it cannot pass: OBX-001, REC-005, CON-002 and LCK-001.

With pavedroad, lint takes three things for an open transaction: ` + "`Middleware.Tx`" + ` until its next commit, the function of a
` + "`Step`" + `, and an inbox's handler.`,
}

func checkDedupNotAtomic(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, h := range proofsOf(p).handlers {
		checkPavedHandler(p, h, report)
	}
	// Any other consumer may deduplicate by hand, with a cache.
	isLoopHandler := loopHandlers(p) // the functions that a consumer loop calls with each message
	takesMessage := messageCallees(p)
	for _, f := range p.Funcs {
		if !consumes(f) && !isLoopHandler[f] && !takesMessage[f] {
			continue
		}
		lookup, work, mark := lookupWorkMark(f)
		if mark == nil {
			continue
		}
		finding := DedupNotAtomic.At(mark.Site.Pos, "%s checks for a duplicate message (%s), does the work (%s), and marks the message as handled in a separate step (%s)",
			f.Name, lookup.Sink, work.Sink, mark.Sink)
		finding = f.About(finding, lookup, work, mark)
		finding.Path, finding.Remedy = mark.Sink, useInbox
		report(finding, min(lookup.Confidence, work.Confidence, mark.Confidence))
	}
}

// messageCallees returns the functions that are called with a whole fetched message.
func messageCallees(p *link.Program) map[*link.Func]bool {
	callees := map[*link.Func]bool{}
	for _, f := range p.Funcs {
		isMessage := func(v effects.Value) bool {
			fetch := producerOf(f, v)
			return fetch != nil && receives(fetch)
		}
		for _, s := range f.Sites {
			if slices.ContainsFunc(s.Args, isMessage) && !onErrorPath(s) {
				for _, target := range s.Targets {
					callees[target.Func] = true
				}
			}
		}
	}
	return callees
}

// checkPavedHandler reports a handler that runs under pavedroad (evctl's inbox and idempotency library),
// and writes outside the library's transaction. If the handler is safe or undecided, the function records that answer instead.
func checkPavedHandler(p *link.Program, h provedHandler, report func(evctl.Finding, link.Confidence)) {
	// A handler serves requests or, under an inbox, messages. The prefix tells the two apart in Finding.Key.
	question, record, keyPrefix := link.HandlerQuestion, "its idempotency record", codefacts.RequestKey
	if h.Inbox {
		question, record, keyPrefix = link.InboxQuestion, "its inbox record", ""
	}
	write := h.writes.Effect // the write that decides the verdict
	switch {
	case h.Func == nil: // the handler is unknown; h.Given is the call that passes it to pavedroad
		p.Answers = append(p.Answers, link.Answer{
			Question: question, Position: h.Given.Pos, Subject: h.Given.In.Subject(),
			Reason: "the handler that pavedroad is given could not be found, so its writes were not checked",
			Remedy: "give pavedroad a function or a method by its name",
		})
	case write == nil: // the handler writes nothing
		return
	case h.writes.State == transaction.Safe && !h.steps.Safe():
		return // the writes are safe, but lint/resume-changes-input reports the handler
	case h.writes.State != transaction.Unsafe: // safe or undecided
		answer := answerOn(question, write, h.writes.Verdict)
		p.Answers = append(p.Answers, answer.Showing(write.Chain(), h.writes.Related))
	default:
		finding := DedupNotAtomic.At(write.Site.Pos, "%s writes through the connection pool (%s), not in the transaction that commits %s", h.Name, write.Sink, record)
		finding = h.About(finding, write)
		finding.Path, finding.Key = write.Sink, keyPrefix+finding.Key
		finding.Remedy = "write through the transaction that the library provides"
		report(finding, write.Confidence)
	}
}

// lookupWorkMark returns a read of a cache, a later write of state, and a still later write to that cache:
//
//	if cache.Exists(id) { return }
//	db.Exec(…)
//	cache.Set(id)
//
// The work may be on the error path of the lookup: for many clients a missing key is an error.
func lookupWorkMark(f *link.Func) (lookup, work, mark *link.Effect) {
	lookup = firstEffectAt(f.Sites, func(e *link.Effect) bool { return e.Kind == catalog.CacheRead })
	if lookup == nil {
		return nil, nil, nil
	}
	work = firstEffectAt(sitesAfter(lookup.Site), (*link.Effect).IsWrite)
	if work == nil {
		return nil, nil, nil
	}
	mark = firstEffectAt(sitesAfter(work.Site), func(e *link.Effect) bool {
		return marksHandled(e) && link.Together(work, e) && mayShareCache(lookup, e)
	})
	return lookup, work, mark
}

// marksHandled reports whether an effect on a cache may mark a message as handled. A set-if-absent
// may also take a lock, so it counts only in code that is about idempotency keys.
func marksHandled(e *link.Effect) bool {
	if e.Kind == catalog.CacheGuard {
		return slices.ContainsFunc(e.Through(), keys.About)
	}
	return e.Kind == catalog.CacheWrite && !deletesKey(e)
}

// mayShareCache reports whether two effects may use the same cache. Helper methods of one type count
// as one cache, whichever fields they use. Otherwise two different fields are two caches,
// as in s.users.Get(id) and s.seen.Set(id).
func mayShareCache(a, b *link.Effect) bool {
	callA, callB := a.At(), b.At()
	inCallees := !isDirectCall(a) && !isDirectCall(b)
	ownerA, ownerB := callA.In.Recv, callB.In.Recv // the receiver types of the helpers; "" for a plain function
	if inCallees && ownerA != "" && ownerA == ownerB {
		return true
	}
	onFields := callA.Recv.Kind == effects.Field && callB.Recv.Kind == effects.Field
	if !onFields {
		return true // nothing tells the caches apart
	}
	fieldA, fieldB := callA.Recv.Text, callB.Recv.Text
	return fieldA == fieldB
}
