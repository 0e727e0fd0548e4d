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

// maker returns the site of the function whose result a value is, or nil.
func (f *Func) maker(v effects.Value) *Site {
	if v.Kind != effects.Result || v.Of != "" || v.Index >= len(f.Sites) {
		return nil
	}
	return f.Sites[v.Index]
}

// returned returns the functions that the callee of a site returns.
func (p *Program) returned(s *Site) (out []*Func) {
	for _, t := range s.Targets {
		if t.Arg < 0 {
			out = append(out, p.put(valueflow.Result(t.Key), t.Func)...)
		}
	}
	return out
}

// made returns the functions that a call may return: those that its callee
// returns, and those it is given, which a wrapper calls.
func (p *Program) made(s *Site) []*Func {
	out := p.returned(s)
	if len(out) == 0 && len(s.Targets) > 0 {
		return nil
	}
	for _, arg := range s.Args {
		if arg.Kind == effects.FuncRef || len(s.Targets) > 0 && arg.Kind == effects.Result && arg.Index < s.Index {
			out = append(out, p.functions(arg, s.In)...)
		}
	}
	return out
}

// wrapped returns the functions that the wrappers in a value call, each with the loop that its wrapper
// calls it in. An option only stores the function that it is given.
func (p *Program) wrapped(v effects.Value, in *Func) (out []Target) {
	if v.Kind == effects.Local && v.Text != valueflow.Lookup {
		for _, part := range v.Parts {
			out = append(out, p.wrapped(part, in)...)
		}
	}
	maker := in.maker(v)
	if maker == nil {
		return out
	}
	var run Target
	funcs, wrappers, wraps := p.made(maker), p.returned(maker), false
	for _, f := range funcs {
		for _, e := range f.Effects {
			if e.Kind == Call {
				wraps, run.worker = true, max(run.worker, e.lifetime())
			}
		}
	}
	for _, run.Func = range funcs {
		if wraps && !slices.Contains(wrappers, run.Func) {
			out = append(out, run)
		}
	}
	return out
}

// target returns the target of a site for a function and an argument, and adds it if it is new.
func (s *Site) target(f *Func, arg int) *Target {
	i := slices.IndexFunc(s.Targets, func(t Target) bool { return t.Func == f && t.Arg == arg })
	if i < 0 {
		i, s.Targets = len(s.Targets), append(s.Targets, Target{Func: f, Concrete: arg >= 0, Arg: arg})
	}
	return &s.Targets[i]
}

// runWrapped makes targets of the functions that a site calls through wrappers.
func (p *Program) runWrapped(s *Site) {
	for _, t := range p.wrapped(s.Called, s.In) {
		run := s.target(t.Func, -1)
		run.worker = max(run.worker, t.worker)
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
	if maker := s.In.maker(v); call.listed && maker != nil {
		funcs = p.returned(maker)
	}
	for _, inner := range p.wrapped(v, s.In) {
		run := s.target(inner.Func, arg)
		run.worker, funcs = max(run.worker, inner.worker), append(funcs, inner.Func)
	}
	for _, f := range funcs {
		run := s.target(f, arg)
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
