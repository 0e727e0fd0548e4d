// This file decides whether a write and its outbox insert share a transaction. The terms:
//
//   - A pair is such a write and insert. A candidate is a pair that no run has judged yet.
//   - A run is an abstract interpretation of the pair's function, or of one of that function's callers.
//   - A carrier is a context key or a field in which a caller could pass a transaction unseen.
//     A run assumes that no caller does, and lists the carriers that it has read as "assumed".
//   - A carrier leaks if the program may put a transaction into it after all.

package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// maxCallers bounds the callers that are run to decide one pair.
const maxCallers = 64

// A funcSet holds the functions that a search has visited.
type funcSet = map[*link.Func]bool

// settle decides a pair by a run of f, and by runs of f's callers if the verdict depends on the callers. If the run
// does not judge the pair, settle returns the undecided candidate. In that case, reported is false if a callee on
// the way to the insert has its own candidate, which is reported instead.
func (x *prover) settle(candidate Pair, f *link.Func, visited funcSet) (_ Pair, reported bool) {
	visited[f] = true
	root, o := x.outcomeFor(candidate, f)
	pairs, judged := o.pairs[candidate.Row.Site]
	if !o.finished || !judged {
		calleeReports := slices.ContainsFunc(candidate.Row.Through(), x.hasCandidate)
		return candidate, !calleeReports
	}
	p := worst(pairs)
	assumed := o.assumed
	if p.callerMayFix { // the run took an external handle for a pool, but a caller may have put a transaction there
		assumed = append(slices.Clip(assumed), fieldCarrier)
	}
	if !dependsOnCallers(p, root, assumed) {
		return p, true
	}
	if inCallers := x.settleInCallers(p, root, assumed, visited); len(inCallers) > 0 {
		return worst(inCallers), true
	}
	return x.unlessLeaked(p, assumed), true // no caller is left to run
}

// outcomeFor returns the function to run for a pair, and the outcome. For a closure, that function is
// the declaration around it, so that the captured variables are known. If that run ends without
// judging the pair, the closure is run alone.
func (x *prover) outcomeFor(p Pair, f *link.Func) (*link.Func, outcome) {
	purpose := forLookalike
	if isOutboxInsert(p.Row) {
		purpose = forOutbox
	}
	declaration := x.declaration(f)
	o, final := x.scheduler.outcomeOf(task{declaration, purpose})
	if !final { // a later attempt may still judge the pair
		return declaration, o
	}
	if _, judged := o.pairs[p.Row.Site]; judged {
		return declaration, o
	}
	o, _ = x.scheduler.outcomeOf(task{f, purpose}) // no other function is left to try, whether or not this outcome is final
	return f, o
}

// dependsOnCallers reports whether the callers of a function can change the verdict of its run.
func dependsOnCallers(p Pair, f *link.Func, assumed []carrier) bool {
	switch p.State {
	case Safe: // the caller's transaction may end before a goroutine uses it
		return p.inCallersTx && mayOutlastTx(f, funcSet{})
	case Unsafe: // a caller may pass a transaction in a carrier after all
		return assumed != nil
	}
	return true // a caller's arguments may show the handles that the run could not follow
}

// settleInCallers returns the verdict on a pair for each call of a function from a caller that is not yet visited.
func (x *prover) settleInCallers(p Pair, f *link.Func, assumed []carrier, visited funcSet) (pairs []Pair) {
	for _, call := range f.Callers {
		if visited[call.In] {
			continue
		}
		inCaller := x.settleAtCall(p, call, assumed, visited)
		namesCaller := inCaller.Caller.Line != 0 // a call further out is named already
		if !namesCaller && len(f.Callers) > 1 {
			inCaller.Caller = call.Pos
		}
		inCaller.guessed = inCaller.guessed || len(call.Targets) > 1
		pairs = append(pairs, inCaller)
	}
	return pairs
}

// settleAtCall returns the verdict on a pair for one call of the pair's function.
func (x *prover) settleAtCall(p Pair, call *link.Site, assumed []carrier, visited funcSet) Pair {
	if p.State == Unsafe && !mayBeInTx(call, funcSet{}) { // this caller has no transaction to pass, so it needs no run
		return x.unlessLeaked(p, assumed)
	}
	if len(visited) > maxCallers { // settle adds each function that it runs
		return p.asUndecided("the function has too many callers to follow")
	}
	candidate := p.asUndecided(fmt.Sprintf("the call in %s could not be followed", call.In.Display()))
	settled, _ := x.settle(candidate, call.In, visited) // only the pair's own function decides where the pair is reported
	return settled
}

// unlessLeaked makes an unsafe pair undecided if one of the carriers may bring a transaction.
func (x *prover) unlessLeaked(p Pair, assumed []carrier) Pair {
	if p.State != Unsafe {
		return p
	}
	if reason := x.leak(assumed); reason != "" {
		return p.asUndecided(reason)
	}
	return p
}

// mayBeInTx reports whether a transaction may be open at a call, begun by the function or by its callers.
// The answer true decides no verdict: it only makes the prover run the callers.
func mayBeInTx(call *link.Site, visited funcSet) bool {
	f := call.In
	passesCallback := slices.ContainsFunc(call.Targets, isCallback) // the callee may run it in a transaction
	if call.InTx || f.InTx || passesCallback {
		return true
	}
	leavesTxOpen := func(s *link.Site) bool {
		precedesCall := call.Before.Has(s.Index)
		return precedesCall && hasKind(s.Effects, catalog.Begin) && !hasKind(s.Effects, catalog.Commit)
	}
	if slices.ContainsFunc(f.Sites, leavesTxOpen) {
		return true
	}
	if visited[f] { // the first visit searches the callers
		return false
	}
	visited[f] = true
	return slices.ContainsFunc(f.Callers, func(s *link.Site) bool { return mayBeInTx(s, visited) })
}

// mayOutlastTx reports whether a function may run in a goroutine that a caller starts while its transaction is open.
func mayOutlastTx(f *link.Func, visited funcSet) bool {
	visited[f] = true
	for _, call := range f.Callers {
		if call.How == effects.Go && mayBeInTx(call, funcSet{}) {
			return true
		}
		if !visited[call.In] && mayOutlastTx(call.In, visited) {
			return true
		}
	}
	return false
}
