package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// This file finds the calling contexts of each routine: the transaction states in which it may run.

// findContexts passes the state of the transaction from the entry points down the calls.
// A routine that nothing else calls is an entry point.
func (p *Program) findContexts() {
	type context struct {
		*Routine
		TxState
	}
	var work []context
	// reach queues a routine for a state that is new to it, and records the call that causes the state.
	reach := func(r *Routine, tx Tx, by *Call) {
		if _, known := r.Contexts[tx.State]; !known {
			r.Contexts[tx.State] = by
			work = append(work, context{r, tx.State})
		}
	}
	// enter starts at an entry point, without a transaction, and follows all calls from there.
	enter := func(r *Routine) {
		reach(r, Tx{}.cross(r.boundary, r), nil)
		for ; len(work) > 0; work = work[1:] {
			caller := work[0]
			for _, c := range caller.Calls {
				for _, target := range c.invoked() {
					reach(target, c.Enter(Tx{State: caller.TxState}, target), c)
				}
			}
		}
	}
	for _, r := range p.Routines {
		if !r.isInvokedByOthers() {
			enter(r)
		}
	}
	for _, r := range p.Routines { // in a cycle that no entry point reaches
		if len(r.Contexts) == 0 {
			enter(r)
		}
	}
}

// isInvokedByOthers reports whether the routine may run during a call that another routine makes.
func (r *Routine) isInvokedByOthers() bool {
	return slices.ContainsFunc(r.Callers, func(c *Call) bool { return c.invoked() != nil && c.In != r })
}

// invoked returns the targets that may run during the call. The targets of Defer and Create run after the commit.
func (c *Call) invoked() []*Routine {
	if c.Kind == Defer || c.Kind == Create {
		return nil
	}
	return c.Targets
}

// MayRunIn reports whether the call has a transaction state in any context of its routine.
func (c *Call) MayRunIn(state TxState) bool {
	for context := range c.In.Contexts {
		if c.Within(Tx{State: context}).State == state {
			return true
		}
	}
	return false
}

// MayBeCalledBack reports whether a library may call the routine, in a transaction that is not known:
// it is a listener that joins the transaction of its event, or its class extends a type that was not read.
func (p *Program) MayBeCalledBack(r *Routine) bool {
	joinsTxOfEvent := r.listens && !r.AfterCommit && r.boundary.propagation == joins
	if joinsTxOfEvent {
		return true
	}
	isVisible := r.method.Flags.Has(classfile.Public | classfile.Protected)
	isUnknownLibrary := func(a ancestor) bool { return a.class == nil && !isPlatform(a.name) && p.catalog.Types[a.name] == nil }
	return isVisible && slices.ContainsFunc(p.lineage(r.Class), isUnknownLibrary)
}
