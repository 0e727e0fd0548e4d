package link

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// This file finds the calling context of each function: in a transaction, in a retry, or for each message.
// Four flags of a function concern transactions:
//
//   - InTx: the function may run in a transaction.
//   - HeldTx: the function always does.
//   - TxRoot: the function is the callback of a transaction, as f is in db.Transaction(f).
//   - givenTx: the function is a handler that pavedroad calls in a transaction.

// markPavedHandlers marks the functions that pavedroad, evctl's runtime library, calls with each message.
// An inbox calls its handler in a transaction.
func markPavedHandlers(graph *callGraph) {
	for s := range graph.sites {
		role := s.Notes[note.Role]
		runsHandlerInTx := role == note.RoleNew // the site constructs a component, such as an inbox
		takesHandler := runsHandlerInTx || role == note.RoleConsume
		if !takesHandler {
			continue
		}
		for _, handler := range graph.registeredAt(s) {
			handler.Consumer = true
			if runsHandlerInTx {
				handler.givenTx = true
			}
		}
	}
}

// propagateContexts sets the callers and the context flags of all functions.
func propagateContexts(graph *callGraph) {
	for s := range graph.sites {
		for _, t := range s.Targets {
			f := t.Func
			f.Callers = append(f.Callers, s)
			f.TxRoot = f.TxRoot || t.Tx
			f.Retried = f.Retried || t.Retry
		}
		if s.Has(catalog.Consume) {
			for _, handler := range graph.registeredAt(s) {
				handler.Consumer = true
			}
		}
	}
	markInTx(graph.funcs)
	markHeldTx(graph.funcs)
}

// markInTx marks the functions that may run in a caller's transaction. A goroutine leaves the transaction.
func markInTx(funcs []*Func) {
	var work []*Func
	mark := func(f *Func) {
		if !f.InTx {
			f.InTx = true
			work = append(work, f)
		}
	}
	markTargets := func(s *Site) {
		if s.How == effects.Go {
			return
		}
		for _, t := range s.Targets {
			mark(t.Func)
		}
	}
	for _, f := range funcs {
		if f.startsInTx() {
			mark(f)
		}
		for _, s := range f.Sites {
			if s.InTx {
				markTargets(s)
			}
		}
	}
	for i := 0; i < len(work); i++ { // the list grows
		for _, s := range work[i].Sites {
			markTargets(s)
		}
	}
}

// markHeldTx marks the functions that always run in a transaction. It starts with all candidates,
// and removes each function with a caller outside of a transaction until nothing changes.
func markHeldTx(funcs []*Func) {
	for _, f := range funcs {
		calledInTx := f.InTx && len(f.Callers) > 0
		f.HeldTx = calledInTx || f.startsInTx()
	}
	for changed := true; changed; {
		changed = false
		for _, f := range funcs {
			reliesOnCallers := f.HeldTx && !f.startsInTx()
			if reliesOnCallers && slices.ContainsFunc(f.Callers, (*Site).mayRunOutsideTx) {
				f.HeldTx = false
				changed = true
			}
		}
	}
}

// startsInTx reports whether the function is the callback of a transaction, or has a transaction as a parameter.
func (f *Func) startsInTx() bool {
	return f.TxRoot || slices.ContainsFunc(f.Params, func(p effects.Parameter) bool { return p.Tx })
}

// mayRunOutsideTx reports whether the callee may run while no transaction is open.
func (s *Site) mayRunOutsideTx() bool {
	inTx := s.InTx || s.In.HeldTx
	return !inTx || s.How == effects.Go
}
