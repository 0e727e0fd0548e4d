package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
)

// narrow restricts each call of an interface to the types that its receiver is given.
func (p *Program) narrow() {
	o := &origins{program: p, stores: map[string][]*Site{}, callers: map[*Func][]*Site{}, cache: map[origin]typeSet{}}
	p.origins = o
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			s.candidates = s.Targets
			if name := s.Notes[note.Store]; name != "" {
				o.stores[name] = append(o.stores[name], s)
			}
			for _, t := range s.Targets {
				o.callers[t.Func] = append(o.callers[t.Func], s)
			}
		}
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if s.Iface == nil || len(s.Targets) == 0 {
				continue
			}
			given := p.given(s, s.Recv, query{in: f})
			kept := slices.DeleteFunc(slices.Clone(s.Targets), func(t Target) bool { return t.Arg < 0 && given[t.Func] == absent })
			if given != nil && len(kept) > 0 {
				s.Targets, s.given = kept, given
			}
		}
	}
}

// A presence says whether an interface value has an implementation.
type presence int

const (
	absent   presence = iota
	possible          // a branch or a later assignment decides
	certain           // in at least one use
)

// given returns the methods that an interface call reaches if its receiver is
// the queried value; nil if that is unknown.
func (p *Program) given(call *Site, v effects.Value, q query) map[*Func]presence {
	types := p.origins.types(v, q)
	if len(types) == 0 {
		return nil
	}
	answers := p.answers[call.ref().String()+"\x00"+substitute(call.Method, call.In.Args)]
	out := map[*Func]presence{}
	for name, alone := range types {
		if slices.Contains(p.decorated(call.Iface.Name, call.Method, call.In), name) {
			return nil // a call in a decorator skips other decorators
		}
		found := false
		for _, a := range answers {
			if a.holder != name {
				continue
			}
			found = true
			out[a.Func] = max(out[a.Func], possible)
			if alone && (a.Recv == name || a.Library) {
				out[a.Func] = certain
			}
		}
		if !found && (p.types[name] == nil || !p.isDouble(p.types[name])) {
			return nil
		}
	}
	if len(out) == 0 {
		return nil
	}
	return out
}

// A dispatch is the condition of an effect behind an interface: a parameter, or a
// field of the receiver, must implement the call with this method.
type dispatch struct {
	call   *Site
	method *Func
	param  int
	field  string // of the receiver; empty for a parameter
	of     string // the function that has the parameter or receiver
}

// on returns the condition as one about a value of a function. It returns none
// if the function's callers do not decide that value.
func (d dispatch) on(v effects.Value, in *Func) dispatch {
	if d.field == "" && v.Kind == effects.Field && v.Base != nil {
		d.field, v = v.Text, *v.Base
	}
	if d.field == "" && v.Kind != effects.Param || d.field != "" && v.Kind != effects.Recv {
		return dispatch{}
	}
	d.param, d.of = v.Index, cmp.Or(v.Of, in.Key)
	return d
}

// bind checks an effect of a callee against the receiver and arguments of a
// site, and reports whether the effect can happen there.
func (p *Program) bind(e *Effect, s *Site, t Target) bool {
	d, settled := e.dispatch, false
	switch {
	case d.call == nil:
	case d.of != t.Key && t.Outer != "": // belongs to a function around a closure
		settled = true
	case d.of != t.Key || t.Arg >= 0 || d.field == "" && d.param >= len(s.Args):
		e.dispatch = dispatch{}
	default:
		v := s.Recv
		if d.field == "" {
			v = s.Args[d.param]
		}
		given := p.given(d.call, v, query{in: s.In, field: d.field})
		if given != nil && given[d.method] == absent {
			return false
		}
		settled = given[d.method] == certain
		e.perUse = e.perUse && (!settled || len(given) > 1)
		e.dispatch = d.on(v, s.In)
	}
	if e.perUse && !settled {
		e.Confidence, e.perUse = Low, false
	}
	if e.dispatch.call == nil && s.Iface != nil && t.Arg < 0 && len(s.Targets) > 1 {
		e.dispatch = dispatch{call: s, method: t.Func}.on(s.Recv, s.In)
	}
	return true
}
