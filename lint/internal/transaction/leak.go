package transaction

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A carrier is a way by which a transaction may reach a function unseen: the key of a context, or a field.
type carrier string

const (
	inField  carrier = "a field"
	anyValue carrier = "" // a key that is not known
)

func (r *run) assume(c carrier) {
	if !slices.Contains(r.assumed, c) {
		r.assumed = append(r.assumed, c)
	}
}

// handOn notes the transactions within values that go to code which is not followed, as in a middleware.
func (r *run) handOn(at evctl.Position, values ...value) {
	for _, t := range slices.Concat(values...) {
		switch {
		case t.kind == object && r.held(3, value{t}) != nil:
			r.leaked[inField] = at
		case t.kind == context:
			for key, v := range t.fields {
				if r.held(2, v) != nil {
					r.leaked[carrier(key)] = at
				}
			}
			r.handOn(at, t.from)
		}
	}
}

// leak returns why one of the carriers may bring a transaction after all, or "".
func (x *index) leak(carriers []carrier) string {
	if len(carriers) == 0 {
		return ""
	}
	if x.mayLeak == nil {
		x.mayLeak = []*link.Func{}
		for _, f := range x.program.Funcs {
			if !f.Library && has(f.Effects, catalog.Begin, catalog.RunTx) && x.calledUnseen(f) {
				x.mayLeak = append(x.mayLeak, f)
			}
		}
	}
	doubt := ""
	for _, f := range x.mayLeak {
		r, final := x.scheduler.outcomeOf(task{f, forOutbox})
		if !final {
			doubt = f.Display() + " may hand on a transaction"
			continue
		}
		for _, c := range append(slices.Clip(carriers), anyValue) {
			if at, ok := r.leaked[c]; ok {
				return fmt.Sprintf("the transaction that %s:%d hands on may or may not reach the write", at.File, at.Line)
			}
		}
	}
	return doubt
}

// calledUnseen reports whether a library may call a function: a closure, a function that is used
// as a value, or one without a caller. A function without any use cannot be given a callback.
func (x *index) calledUnseen(f *link.Func) bool {
	var names func(effects.Value) bool
	names = func(v effects.Value) bool {
		return v.Kind == effects.FuncRef && v.Text == f.Key || slices.ContainsFunc(v.Parts, names)
	}
	return f.Outer != "" || len(f.Callers) == 0 && (!has(f.Effects, link.Call) || slices.ContainsFunc(x.program.Funcs, func(g *link.Func) bool {
		return slices.ContainsFunc(g.Returns, names) || slices.ContainsFunc(g.Sites, func(s *link.Site) bool { return slices.ContainsFunc(s.Args, names) })
	}))
}
