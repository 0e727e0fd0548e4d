// This file checks a run's assumption that no transaction comes from outside.
// A middleware can break that assumption unseen, because the call graph has no edge to its handler.
// Such a transaction leaks:
//
//	tx, _ := db.Begin()
//	next.ServeHTTP(w, r.WithContext(context.WithValue(ctx, txKey, tx)))

package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// leak returns the reason why a transaction may arrive through one of the carriers after all, or "". A carrier is a
// context key or a field in which a caller could pass a transaction.
func (x *prover) leak(carriers []carrier) (reason string) {
	if len(carriers) == 0 {
		return ""
	}
	carriers = append(slices.Clip(carriers), unknownKey) // an unidentified key may be any of the carriers
	for _, f := range x.leakSources() {
		o, final := x.scheduler.outcomeOf(task{f, forOutbox})
		if !final { // this vague reason stands only if no other source has a known leak
			reason = f.Display() + " may hand on a transaction"
			continue
		}
		for _, c := range carriers {
			if at, ok := o.leaked[c]; ok {
				return fmt.Sprintf("the transaction that %s:%d hands on may or may not reach the write", at.File, at.Line)
			}
		}
	}
	return reason
}

// findLeakSources returns the functions that begin a transaction, and that a library may call.
func findLeakSources(p *link.Program) (sources []*link.Func) {
	for _, f := range p.Funcs {
		beginsTx := !f.Library && hasKind(f.Effects, catalog.Begin, catalog.RunTx)
		if beginsTx && mayBeCalledByLibrary(p, f) {
			sources = append(sources, f)
		}
	}
	return sources
}

// mayBeCalledByLibrary reports whether a function is a closure, or has no caller in the program. A function that
// calls one of its parameters counts only if the program also uses the function as a value. Otherwise the function
// is an unused helper, which never gets a callback.
func mayBeCalledByLibrary(p *link.Program, f *link.Func) bool {
	switch {
	case isClosure(f):
		return true
	case len(f.Callers) > 0:
		return false
	}
	if callsParameter := hasKind(f.Effects, link.Call); callsParameter {
		return isUsedAsValue(p, f)
	}
	return true
}

// isUsedAsValue reports whether the program returns a function, or passes it as an argument.
func isUsedAsValue(p *link.Program, f *link.Func) bool {
	var refers func(effects.Value) bool
	refers = func(v effects.Value) bool {
		isReference := v.Kind == effects.FuncRef && v.Text == f.Key
		return isReference || slices.ContainsFunc(v.Parts, refers)
	}
	passes := func(s *link.Site) bool { return slices.ContainsFunc(s.Args, refers) }
	return slices.ContainsFunc(p.Funcs, func(user *link.Func) bool {
		return slices.ContainsFunc(user.Returns, refers) || slices.ContainsFunc(user.Sites, passes)
	})
}
