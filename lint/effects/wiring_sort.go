package effects

import (
	"go/types"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// sort returns what a type says about transactions.
func (w *wirer) sort(t types.Type) wiring.Sort {
	_, basic := underlying(t).(*types.Basic)
	switch n := named(t); {
	case basic || t != nil && isError(t):
		return wiring.Data
	case n == nil:
	case pkgPath(n.Obj()) == "context" && n.Obj().Name() == "Context":
		return wiring.Context
	case !w.libs.drivers[pkgPath(n.Obj())]:
	case w.libs.isTx(t):
		return wiring.Tx
	case (n.Obj().Name() == "DB" || n.Obj().Name() == "Pool") && !isInterface(n):
		if _, commits := w.libs.catalog.Lookup("(*" + qualified(n.Obj()) + ").Commit"); !commits {
			return wiring.Pool
		}
	}
	return wiring.Any
}

// driver marks the node of a function of a database library.
func (w *wirer) driver(f *types.Func, n wiring.Node) wiring.Node {
	if w.libs.drivers[pkgPath(f)] {
		n.Sort = wiring.Driver
	}
	return n
}

// constant keeps the type of a constant, which tells the keys of a context apart.
func (w *wirer) constant(text string, t types.Type) wiring.Node {
	n := node(wiring.Text, text)
	if name := w.ownType(t); name != "" {
		n.Names = []string{name}
	}
	return n
}
