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

// DedupNotAtomic is a mark that a message was handled, beside the work and not
// with it.
var DedupNotAtomic = evctl.Rule{
	ID:       "lint/dedup-not-atomic",
	Severity: evctl.Error,
	Doc: `A consumer checks whether it has handled a message, does the work, and marks the message as handled in a separate step.

After a crash between the work and the mark, the next delivery repeats the work. Two concurrent deliveries both find no
mark, and both do the work.

Insert the message id into an inbox table in the transaction that does the work. A unique constraint then rejects the
duplicate.
For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md) does this.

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
	checkLibraryHandlers(p, report)
	wrapped := wrappedHandlers(p)
	for _, f := range p.Funcs {
		if !consumes(f) && !wrapped[f] {
			continue
		}
		if look, work, mark := lookWorkMark(f); mark != nil {
			finding := f.About(DedupNotAtomic.At(mark.Site.Pos, "%s checks for a duplicate message (%s), does the work (%s), and marks the message as handled in a separate step (%s)",
				f.Name, look.Sink, work.Sink, mark.Sink), look, work, mark)
			finding.Path = mark.Sink
			finding.Remedy = "insert the message's id into an inbox table, in the transaction that does the work; see evctl's pavedroad/inbox (docs/library/inbox.md)"
			report(finding, min(look.Confidence, work.Confidence, mark.Confidence))
		}
	}
}

// checkLibraryHandlers reports the handlers of pavedroad that write outside its transaction.
func checkLibraryHandlers(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, h := range proofsOf(p).handlers {
		question, record, key := link.HandlerQuestion, "its idempotency record", codefacts.RequestKey
		if h.Inbox {
			question, record, key = link.InboxQuestion, "its inbox record", ""
		}
		if h.Func == nil {
			p.Answers = append(p.Answers, link.Answer{Question: question, Position: h.Given.Pos, Subject: h.Given.In.Subject(),
				Reason: "the handler that pavedroad is given could not be found, so its writes were not checked", Remedy: "give pavedroad a function or a method by its name"})
			continue
		}
		found := h.found
		switch e := found.Effect; {
		case e == nil:
		case found.State == transaction.Safe && !h.steps.Safe(): // lint/resume-changes-input has the answer
		case found.State != transaction.Unsafe:
			p.Answers = append(p.Answers, answerOn(question, e, found.Verdict).Showing(e.Chain(), found.Related))
		default:
			finding := h.About(DedupNotAtomic.At(e.Site.Pos, "%s writes through the connection pool (%s), not in the transaction that commits %s", h.Name, e.Sink, record), e)
			finding.Path, finding.Key = e.Sink, key+finding.Key
			finding.Remedy = "write through the transaction that the library provides"
			report(finding, e.Confidence)
		}
	}
}

// lookWorkMark returns a look into a cache, a write behind it, and a write to a
// cache behind that. The work may stand where the look failed: for many clients
// a key that is not there is an error.
func lookWorkMark(f *link.Func) (look, work, mark *link.Effect) {
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			switch {
			case e.Kind == catalog.CacheRead && look == nil:
				look = e
			case look != nil && work == nil && e.IsWrite() && s.Index > look.Site.Index:
				work = e
			case work != nil && marksHandled(e) && link.Together(work, e) && s.Index > work.Site.Index && ofOneStore(look, e):
				return look, work, e
			}
		}
	}
	return nil, nil, nil
}

// marksHandled reports whether an effect on a cache may be the mark. A set-if-absent
// may also take a lock, so it counts only in code that is about idempotency keys.
func marksHandled(e *link.Effect) bool {
	return e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard && slices.ContainsFunc(e.Through(), keys.About)
}

// ofOneStore reports whether two effects on caches are of one: a method of the
// same type has them, or they are called on the same field.
func ofOneStore(a, b *link.Effect) bool {
	look, mark := a.At(), b.At()
	if a.Next != nil && b.Next != nil && look.In.Recv == mark.In.Recv {
		return true
	}
	return look.Recv.Kind != effects.Field || mark.Recv.Kind != effects.Field || look.Recv.Text == mark.Recv.Text
}

// consumes reports whether a function deals with messages that a broker may
// deliver again: it fetches or acknowledges them, or a library calls it with
// each.
func consumes(f *link.Func) bool {
	if f.Consumer {
		return true
	}
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if e.Kind == catalog.Fetch || e.Kind == catalog.Ack {
				return true
			}
		}
	}
	return false
}
