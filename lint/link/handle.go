package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// This file traces a database handle, such as a connection or a transaction, to its origin.

// maxHandleDepth bounds the calls and variables that are followed to the origin of a handle.
const maxHandleDepth = 4

// Handle returns the origin of a site's receiver. For the result of q.WithTx(tx), the origin is tx.
func (p *Program) Handle(s *Site) effects.Value { return s.In.handleOrigin(s.Recv) }

// handleOrigin returns the origin of a handle within the function, or the handle itself.
func (f *Func) handleOrigin(handle effects.Value) effects.Value { return f.traceHandle(handle, 0) }

// traceHandle is handleOrigin for a search that has already followed depth calls and variables.
func (f *Func) traceHandle(handle effects.Value, depth int) effects.Value {
	if depth > maxHandleDepth {
		return handle
	}
	if call := f.definingCall(handle); call != nil {
		return f.traceResult(handle, call, depth)
	}
	if handle.Kind == effects.Unknown { // such as a struct literal around the handle
		for _, part := range handle.Parts {
			origin := f.traceHandle(part, depth+1)
			mayBeHandle := origin.Tx || origin.Kind == effects.Field // as in Queries{db: tx} or Queries{db: s.db}
			if mayBeHandle {
				return origin
			}
		}
	}
	return handle
}

// traceResult returns the origin of a handle that a call returned.
// The origin's Tx flag is set if the handle is known to be a transaction:
//
//	tx, err := db.Begin()  // the result is its own origin
//	repo := r.WithTx(tx)   // the origin is tx
func (f *Func) traceResult(handle effects.Value, call *Site, depth int) effects.Value {
	if call.Has(catalog.BindTx) { // a library's WithTx
		tx := f.traceHandle(call.Roles[catalog.Tx], depth+1)
		tx.Tx = true
		return tx
	}
	if call.Has(catalog.Begin) {
		handle.Tx = true
		return handle
	}
	if previous, ok := call.chainedHandle(); ok {
		return f.traceHandle(previous, depth+1)
	}
	return f.traceResultOfTargets(handle, call, depth)
}

// traceResultOfTargets is traceResult for a call that the catalogue does not explain. The targets' results decide.
func (f *Func) traceResultOfTargets(handle effects.Value, call *Site, depth int) effects.Value {
	txArg := slices.IndexFunc(call.Args, func(arg effects.Value) bool { return arg.Tx })
	passesTx := txArg >= 0
	for _, t := range call.Targets {
		if slices.ContainsFunc(t.Returns, t.isResultOfBegin) { // the callee returns a transaction that it has begun
			handle.Tx = true
		}
		// A result that is no transaction itself is taken to wrap the transaction that is passed, as in repo.WithTx(tx).
		hasKnownResults := t.Returns != nil
		if passesTx && !handle.Tx && hasKnownResults {
			return f.traceHandle(call.Args[txArg], depth+1)
		}
	}
	return handle
}

// isResultOfBegin reports whether a value of the function is the result of a call that begins a transaction.
func (f *Func) isResultOfBegin(v effects.Value) bool {
	return isOwnResult(v) && v.Index < len(f.Sites) && f.Sites[v.Index].Has(catalog.Begin)
}
