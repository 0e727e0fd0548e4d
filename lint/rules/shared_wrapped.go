package rules

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// wrappedHandlers returns the functions that are passed to a team's own consumer loop,
// which calls them with each message and acknowledges the message afterwards.
func wrappedHandlers(p *link.Program) map[*link.Func]bool {
	handlers := map[*link.Func]bool{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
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
// between a fetch and an acknowledgement, and not only after a failure.
func callsPerMessage(f *link.Func, param int) bool {
	return slices.ContainsFunc(f.Effects, func(call *link.Effect) bool {
		if call.Kind != link.Call || call.Callee.Of != "" || call.Callee.Index != param {
			return false
		}
		between := false
		for e := call; e != nil; e = e.Next {
			s := e.Site
			if len(s.Arms) > 0 {
				return false
			}
			between = between || slices.ContainsFunc(s.In.Sites, func(o *link.Site) bool { return has(o, catalog.Fetch) && s.Turn.Has(o.Index) }) &&
				slices.ContainsFunc(s.In.Sites, func(o *link.Site) bool { return has(o, catalog.Ack) && o.Turn.Has(s.Index) })
		}
		return between
	})
}
