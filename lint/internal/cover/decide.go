package cover

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// decides reports whether a function has a branch that ends a request instead of passing it on.
// A return ends a request only in the function that calls the next handler: a helper's caller
// goes on, and so does gin unless it is told to abort.
func (m *machine) decides(code *wiring.Node) bool {
	if known, ok := m.deciding[code]; ok {
		return known
	}
	calls := slices.ContainsFunc(code.Kids, has(callsHandler))
	passes := has(func(n wiring.Node) bool { return n.Op == wiring.Next || callsHandler(n) })
	ends := has(func(n wiring.Node) bool { return n.Op == wiring.Stop || calls && n.Op == wiring.Return })
	m.deciding[code] = slices.ContainsFunc(code.Kids, has(func(n wiring.Node) bool {
		return n.Op == wiring.Branch && slices.ContainsFunc(n.Kids, func(arm wiring.Node) bool {
			return !passes(arm) && (ends(arm) || calls && passes(n) && len(arm.Kids) > 0) // or: if missing { refuse } else { next }
		})
	}))
	return m.deciding[code]
}

func callsHandler(n wiring.Node) bool {
	return n.Op == wiring.Call && (isServe(&n.Kids[0]) || n.Kids[0].Op != wiring.Func && n.Kids[0].Op != wiring.Method && n.Kids[0].Shape == wiring.Handler)
}

// has returns a test of whether a node or a part of it, outside of function literals, fits.
func has(fits func(wiring.Node) bool) func(wiring.Node) bool {
	var test func(wiring.Node) bool
	test = func(n wiring.Node) bool {
		return fits(n) || n.Op != wiring.Literal && slices.ContainsFunc(n.Kids, test)
	}
	return test
}
