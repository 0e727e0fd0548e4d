package effects

import (
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// This file recognizes the types of transactions.

// Notes of a catalogued Begin method.
const (
	noteNested = "nested" // the method begins a transaction within another
	notePool   = "pool"   // a value of the receiver's type may be a pool or a transaction, as with gorm.DB
)

// isTx reports whether a type is a transaction: it can commit and roll back, and is no pool.
func (l *libraries) isTx(t types.Type) bool {
	n := named(t)
	if n == nil || n.Obj().Pkg() == nil {
		return false
	}
	name := qualified(n.Obj())
	result, ok := l.transactions[name]
	if !ok {
		result = l.hasTxMethods(n)
		l.transactions[name] = result
	}
	return result
}

// hasTxMethods reports whether a type has the methods of a transaction, in one of two ways:
//   - It has a library's Commit method that the catalogue knows.
//   - The analysed code declares both Commit and Rollback for it.
//
// A type that may also be a connection pool does not count: gorm.DB, or a type with a Begin of the analysed code.
func (l *libraries) hasTxMethods(n *types.Named) bool {
	methods := pointerMethods(n)
	if types.IsInterface(n) {
		methods = types.NewMethodSet(n)
	}
	hasLibraryCommit := false
	ownMethods := map[string]bool{}
	for method := range methods.Methods() {
		f := method.Obj().(*types.Func)
		entry, _ := l.catalog.Lookup(f.Origin().FullName()) // an unlisted method has an entry without effects
		if beginsOnPool(entry) {
			return false
		}
		if entry.Has(catalog.Commit) {
			hasLibraryCommit = true
		}
		if l.isOwn(f) {
			ownMethods[strings.ToLower(f.Name())] = true
		}
	}
	if mayBePool := ownMethods["begin"]; mayBePool {
		return false
	}
	isUnitOfWork := ownMethods["commit"] && ownMethods["rollback"]
	return hasLibraryCommit || isUnitOfWork
}

// beginsOnPool reports whether a method begins an outermost transaction on a type that is also a pool.
func beginsOnPool(e catalog.Entry) bool {
	isOutermost := e.Notes[noteNested] == ""
	mayBePool := e.Notes[notePool] != ""
	return e.Has(catalog.Begin) && isOutermost && mayBePool
}

// isTxByName reports whether a parameter is named like a transaction and has a type that
// can commit. The name decides for a type that is also a pool, as in `tx *gorm.DB`.
func (l *libraries) isTxByName(name string, t types.Type) bool {
	n := named(t)
	if n == nil || !isOneOf(strings.ToLower(name), "tx", "txn", "dbtx") {
		return false
	}
	obj, _, _ := types.LookupFieldOrMethod(types.NewPointer(n), true, l.pkg.Types, "Commit")
	commit, ok := obj.(*types.Func)
	if !ok {
		return false
	}
	entry, _ := l.catalog.Lookup(commit.Origin().FullName())
	return entry.Has(catalog.Commit)
}
