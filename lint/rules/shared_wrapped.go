package rules

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// wrappedHandlers returns the functions that are passed to a library's consumer, or to
// a team's own consumer loop, which calls them with each message.
func wrappedHandlers(p *link.Program) map[*link.Func]bool {
	handlers := map[*link.Func]bool{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Consume) && s.Notes[note.Role] == "" && mayRepeat(s) {
				for _, h := range p.Registered(s) {
					handlers[h] = true
				}
			}
			for _, h := range s.Targets {
				if h.Arg >= 0 && slices.ContainsFunc(s.Targets, func(loop link.Target) bool { return loop.Arg < 0 && callsPerMessage(loop.Func, h.Arg) }) {
					handlers[h.Func] = true
				}
			}
		}
	}
	return handlers
}

// callsPerMessage reports whether a function, or one that it calls, runs a parameter
// after a fetch, and not only after a failure.
func callsPerMessage(f *link.Func, param int) bool {
	return slices.ContainsFunc(f.Effects, func(call *link.Effect) bool {
		if call.Kind != link.Call || call.Callee.Of != "" || call.Callee.Index != param {
			return false
		}
		fetched := false
		for e := call; e != nil; e = e.Next {
			s := e.Site
			if len(s.Arms) > 0 {
				return false
			}
			fetched = fetched || slices.ContainsFunc(s.In.Sites, func(o *link.Site) bool { return receives(o) && s.Turn.Has(o.Index) })
		}
		return fetched
	})
}

// receives reports whether a site returns messages that may come twice. A call that runs a consumer loop returns none.
func receives(s *link.Site) bool {
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
		return e.Kind == catalog.Fetch && mayRepeat(e.At()) && (e.Next == nil || e.How == effects.Now && !e.Next.InLoop)
	})
}

// mayRepeat reports whether the broker of a subscription stores messages. One that forgets them delivers at most once.
func mayRepeat(s *link.Site) bool { return s.Notes["durable"] != "no" && s.Notes["auto-ack"] == "" }
