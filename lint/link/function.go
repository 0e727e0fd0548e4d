package link

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A Func is a node of the call graph: a function, a closure, or one instance of a generic function.
type Func struct {
	*effects.Func
	Args    []string // type arguments
	Sites   []*Site
	Effects []*Effect // the effects that a call of the function has, including those of its callees
	Callers []*Site
	// InTx means that the function may run in a transaction that a caller holds.
	InTx bool
	// HeldTx means that the function never runs outside of a transaction.
	HeldTx bool
	// TxRoot means that the function is the callback of a transaction, as in db.Transaction(f).
	TxRoot   bool
	Consumer bool // a library calls the function with each message
	Retried  bool // a caller runs the function again until it succeeds

	component   int  // index of its strongly connected component in the call graph
	beforeError Set  // the sites that may have succeeded when the function returns an error
	givenTx     bool // pavedroad calls the function in a transaction, and commits afterwards
}

// Has reports whether the function itself has a site with the effect.
func (f *Func) Has(effect catalog.Effect) bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool { return s.Has(effect) })
}

// does reports whether the function has an effect of the kind. Unlike Has, it includes the effects of callees.
func (f *Func) does(kind catalog.Effect) bool {
	return slices.ContainsFunc(f.Effects, func(e *Effect) bool { return e.Kind == kind })
}

// effectsWhere returns the effects of the function's sites that pass a test, in the order of the sites.
func (f *Func) effectsWhere(test func(*Effect) bool) []*Effect {
	var found []*Effect
	for _, s := range f.Sites {
		for _, e := range s.Effects {
			if test(e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// siteEffects returns the effects of a kind, in the order of the function's sites.
func (f *Func) siteEffects(kind catalog.Effect) []*Effect {
	return f.effectsWhere(func(e *Effect) bool { return e.Kind == kind })
}

// publishes returns the known publishes of the function's sites, then the possible publishes.
func (f *Func) publishes() []*Effect {
	return slices.Concat(f.siteEffects(catalog.Publish), f.siteEffects(mayPublish))
}

// writes returns the effects of the function's sites that may change a store of any kind.
func (f *Func) writes() []*Effect { return f.effectsWhere((*Effect).mayChangeStore) }

// definingCall returns the site of the function whose result is the value, or nil.
func (f *Func) definingCall(v effects.Value) *Site {
	if !isOwnResult(v) || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}

// callsItself reports whether the function is directly recursive.
func (f *Func) callsItself() bool {
	return slices.ContainsFunc(f.Sites, func(s *Site) bool { return hasTarget(s.Targets, f) })
}

// isClosure reports whether the function is a function literal.
func (f *Func) isClosure() bool { return f.Outer != "" }

// compareFuncs orders functions by key, then by type arguments.
func compareFuncs(a, b *Func) int {
	return cmp.Or(strings.Compare(a.Key, b.Key), slices.Compare(a.Args, b.Args))
}
