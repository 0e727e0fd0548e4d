package effects

import (
	"go/types"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// sort classifies a type by its role in database transactions, which package wiring calls a sort.
// For example, *sql.Tx is a Tx, *sql.DB is a Pool, and a string is Data.
func (w *wiringInput) sort(t types.Type) wiring.Sort {
	if t == nil {
		return wiring.Any
	}
	if _, basic := underlying(t).(*types.Basic); basic || isError(t) {
		return wiring.Data
	}
	n := named(t)
	switch {
	case isTypeNamed(t, "context", "Context"):
		return wiring.Context
	case n == nil || !w.libs.drivers[pkgPath(n.Obj())]: // only the types of database libraries can be handles
		return wiring.Any
	case w.libs.isTx(t):
		return wiring.Tx
	case w.isPool(n):
		return wiring.Pool
	}
	return wiring.Any
}

// isPool reports whether a type of a database library is a connection pool, such as sql.DB.
// A type with a Commit method, such as gorm.DB, may also be a transaction, and does not count.
func (w *wiringInput) isPool(n *types.Named) bool {
	hasPoolName := n.Obj().Name() == "DB" || n.Obj().Name() == "Pool"
	if !hasPoolName || isInterface(n) {
		return false
	}
	_, commits := w.libs.catalog.Lookup("(*" + qualified(n.Obj()) + ").Commit")
	return !commits
}

// markDriver gives the node of a function the sort Driver if a database library declares the function.
func (w *wiringInput) markDriver(f *types.Func, n wiring.Node) wiring.Node {
	if w.libs.drivers[pkgPath(f)] {
		n.Sort = wiring.Driver
	}
	return n
}
