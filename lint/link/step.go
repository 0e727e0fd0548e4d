package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file follows functions that are passed as values to the code that runs them.

// runs returns the function that a catalogued call runs, and how it runs it.
func (s *Site) runs() (v effects.Value, how Target, ok bool) {
	v, ok = s.Roles[catalog.Func]
	how = Target{Concrete: true, Tx: s.Has(catalog.RunTx) || s.Has(catalog.BindTx), Retry: s.Has(catalog.Retry), listed: isElement(v)}
	return v, how, ok && (how.Tx || how.Retry || s.Has(catalog.Run))
}

func isElement(v effects.Value) bool {
	return v.Kind == effects.Local && strings.HasPrefix(v.Text, valueflow.Element)
}

// calls adds a call of each parameter that a value may be, or be an element of.
// A function that is looked up by a key is left to the handlers of maps.
func calls(v effects.Value, call Effect, add func(*Effect)) {
	switch {
	case v.Kind == effects.Param:
		call.Kind, call.Callee = Call, v
		add(&call)
	case v.Kind == effects.Local && v.Text != valueflow.Lookup && (call.listed || isElement(v) || strings.Contains(v.Text, "@")):
		call.listed = call.listed || isElement(v)
		for _, part := range v.Parts {
			calls(part, call, add)
		}
	}
}

// runArgument makes targets of the functions that a callee runs from an argument.
func (p *Program) runArgument(s *Site, t Target, arg int, call *Effect, apart bool, add func(*Effect)) {
	v := s.Args[arg]
	calls(v, Effect{Arg: arg, InTx: call.InTx, Retried: call.Retried, Apart: apart, Next: call, Confidence: call.Confidence,
		How: call.How, worker: call.lifetime(), listed: call.listed}, func(e *Effect) {
		if e.Callee.Of == "" || e.Callee.Of != t.Key {
			add(e)
		}
	})
	funcs := p.functions(v, s.In)
	if call.listed && v.Kind == effects.Result && !slices.ContainsFunc(funcs, func(f *Func) bool { return f.does(Call) }) {
		// An option stores the function that it is given, and a wrapper calls it.
		funcs = slices.DeleteFunc(funcs, func(f *Func) bool {
			return !slices.ContainsFunc(s.In.Sites[v.Index].Targets, func(maker Target) bool { return f.Outer == maker.Key })
		})
	}
	for _, f := range funcs {
		i := slices.IndexFunc(s.Targets, func(o Target) bool { return o.Func == f && o.Arg == arg })
		if i < 0 {
			s.Targets = append(s.Targets, Target{Func: f, Concrete: true, Arg: arg})
			i = len(s.Targets) - 1
		}
		run := &s.Targets[i]
		run.Tx, run.Retry, run.Apart = run.Tx || call.InTx, run.Retry || call.Retried, run.Apart || apart
		run.worker, run.listed = max(run.worker, call.lifetime()), run.listed || call.listed || isElement(v)
	}
}

// inSteps reports whether two effects come from different elements of a list that a loop calls.
func inSteps(a, b *Effect) bool {
	s := a.Site
	if s == b.Site && a.step != nil && b.step != nil {
		return a.step != b.step && between(a, b) != endless
	}
	if s != b.Site || !s.InLoop || a.Arg >= 0 || b.Arg >= 0 || a.Next == nil || b.Next != nil && a.Next.Site.In == b.Next.Site.In {
		return false
	}
	v := s.Called
	if s.Iface != nil {
		v = s.Recv
	}
	if v.Base != nil {
		v = *v.Base
	}
	return isElement(v)
}
