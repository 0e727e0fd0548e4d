package rules

import (
	"net/http"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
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
For Go and PostgreSQL, [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/guides/inbox.md) does this.

The rule also reports a handler of pavedroad/inbox or pavedroad/idempotency that writes through the connection pool or
in a transaction of its own. The library's record then commits apart from the work. Use the library's transaction.`,
}

func checkDedupNotAtomic(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	checkLibraryHandlers(p, report)
	for _, f := range p.Funcs {
		if !consumes(f) {
			continue
		}
		if look, work, mark := lookWorkMark(f); mark != nil {
			finding := f.About(DedupNotAtomic.At(mark.Site.Pos, "%s checks for a duplicate message (%s), does the work (%s), and marks the message as handled in a separate step (%s)",
				f.Name, look.Path(), work.Path(), mark.Path()), look, work, mark)
			finding.Path = mark.Sink
			finding.Remedy = "insert the message's id into an inbox table, in the transaction that does the work; see evctl's pavedroad/inbox (docs/guides/inbox.md)"
			report(finding, min(look.Confidence, work.Confidence, mark.Confidence))
		}
	}
}

// checkLibraryHandlers reports the handlers of pavedroad that write outside its transaction.
func checkLibraryHandlers(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	library := paved.New(p)
	check := func(handlers []*link.Func, record, key string) {
		for _, h := range handlers {
			i := slices.IndexFunc(h.Effects, func(e *link.Effect) bool { return writesApart(h, e) })
			if i < 0 {
				continue
			}
			e := h.Effects[i]
			finding := h.About(DedupNotAtomic.At(e.Site.Pos, "%s writes through the connection pool (%s), not in the transaction that commits %s", h.Name, e.Path(), record), e)
			finding.Path, finding.Key = e.Sink, key+finding.Key
			finding.Remedy = "write through the transaction that the library provides"
			report(finding, e.Confidence)
		}
	}
	for _, s := range library.Sites(note.RoleNew) {
		check(p.Registered(s), "its inbox record", "")
	}
	for _, s := range library.Sites(note.RoleWrap) {
		check(p.Registered(s), "its idempotency record", codefacts.RequestKey)
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Route) && library.Wraps(s) && mutates(facts.RouteOf(p, s), http.MethodPost) {
				check(p.Registered(s), "its idempotency record", codefacts.RequestKey)
			}
		}
	}
}

// writesApart reports whether an effect of a handler is a write on the pool, or the commit of
// a transaction of its own. What only runs after a failure or in a goroutine is not the work.
func writesApart(h *link.Func, e *link.Effect) bool {
	if len(e.Site.Arms) > 0 || e.How == effects.Go {
		return false
	}
	if e.Kind == catalog.Begin || e.Kind == catalog.RunTx {
		at := e.At()
		own := at.Notes[note.Role] == "" && at.Notes["nested"] == "" && !slices.ContainsFunc(at.Args, func(v effects.Value) bool { return v.Tx })
		return own && slices.ContainsFunc(h.Effects, func(w *link.Effect) bool {
			return w.IsWrite() && (w.Site == e.Site || w.Site.InTx && w.Site.Before.Has(e.Site.Index))
		})
	}
	return e.IsWrite() && onPool(e)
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
			case work != nil && e.Kind == catalog.CacheWrite && link.Together(work, e) && s.Index > work.Site.Index && ofOneStore(look, e):
				return look, work, e
			}
		}
	}
	return nil, nil, nil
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
