package link

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/sitenote"
)

// maxOrigins bounds the values visited for one question. Beyond it, the answer
// is unknown and all implementers of the interface count.
const maxOrigins = 256

// A typeSet holds the concrete types of an interface value; nil means unknown.
// An entry is true if some use gets that type alone, and false if a branch or a
// later assignment chooses it.
type typeSet map[string]bool

// origins traces interface values back to their concrete types.
type origins struct {
	program *Program
	stores  map[string][]*Site // by field or package variable
	callers map[*Func][]*Site
	cache   map[origin]typeSet
}

// An origin identifies a value in a function.
type origin struct {
	in            *Func
	kind          effects.Kind
	index         int
	text, of, typ string
}

func originOf(v effects.Value, in *Func) origin {
	if v.Kind == effects.Field || v.Kind == effects.Global {
		in = nil
	}
	return origin{in, v.Kind, v.Index, v.Text, v.Of, v.Type}
}

// narrow restricts each call of an interface to the types that its receiver is given.
func (p *Program) narrow() {
	o := &origins{program: p, stores: map[string][]*Site{}, callers: map[*Func][]*Site{}, cache: map[origin]typeSet{}}
	p.origins = o
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			s.candidates = s.Targets
			if name := s.Notes[sitenote.Store]; name != "" {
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
			given := p.given(s, s.Recv, f)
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
// the value v of a function; nil if that is unknown.
func (p *Program) given(call *Site, v effects.Value, in *Func) map[*Func]presence {
	types := p.origins.types(v, in)
	if len(types) == 0 {
		return nil
	}
	answers := p.answers[call.ref().String()+"\x00"+substitute(call.Method, call.In.Args)]
	out := map[*Func]presence{}
	for name, alone := range types {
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

func (o *origins) types(v effects.Value, in *Func) typeSet {
	key := originOf(v, in)
	types, ok := o.cache[key]
	if !ok {
		t := originTrace{o, typeSet{}, map[origin]bool{}}
		if t.visit(v, in, true) {
			types = t.found
		}
		if v.Kind != effects.Unknown {
			o.cache[key] = types
		}
	}
	return types
}

// An originTrace is one search for the types of a value.
type originTrace struct {
	*origins
	found   typeSet
	visited map[origin]bool
}

// visit adds the types of a value and reports whether all of them are known.
func (t originTrace) visit(v effects.Value, in *Func, alone bool) bool {
	if t.program.types[v.Type] != nil {
		t.found[v.Type] = t.found[v.Type] || alone
		return true
	}
	if v.Of != "" {
		in, v.Of = t.program.enclosing(v.Of, in), ""
	}
	key := originOf(v, in)
	if in == nil || len(t.visited) > maxOrigins {
		return false
	}
	if t.visited[key] {
		return true
	}
	t.visited[key] = true
	switch v.Kind {
	case effects.Param:
		return every(t.callers[in], func(s *Site) bool {
			direct := slices.ContainsFunc(s.candidates, func(c Target) bool { return c.Func == in && c.Arg < 0 })
			return direct && len(s.Args) > v.Index && t.visit(s.Args[v.Index], s.In, alone)
		})
	case effects.Field, effects.Global:
		stores := t.stores[v.Text]
		fixed := len(stores) == 1 || every(stores, func(s *Site) bool { return s.Notes[sitenote.Literal] != "" })
		return every(stores, func(s *Site) bool { return t.visit(s.Args[0], s.In, alone && fixed) })
	case effects.Result:
		return v.Index < len(in.Sites) && every(in.Sites[v.Index].candidates, func(c Target) bool {
			returns := slices.DeleteFunc(slices.Clone(c.Returns), isNil)
			return c.Arg < 0 && len(c.Returns) < maxReturns && every(returns, func(r effects.Value) bool { return t.visit(r, c.Func, alone && len(returns) == 1) })
		})
	case effects.Local: // a variable that differs between branches is named name@position
		return strings.Contains(v.Text, "@") && every(v.Parts, func(part effects.Value) bool { return t.visit(part, in, false) })
	case effects.Recv:
		t.found[v.Text] = t.found[v.Text] || alone
		return true
	}
	return isNil(v)
}

// maxReturns is the number of return values at which a summary stops recording them.
const maxReturns = 6

func isNil(v effects.Value) bool { return v.Kind == effects.Unknown && v.Text == sitenote.Nil }

// every reports whether there are items and all of them pass the test.
func every[T any](items []T, test func(T) bool) bool {
	return len(items) > 0 && !slices.ContainsFunc(items, func(item T) bool { return !test(item) })
}

// A dispatch is the condition of an effect behind an interface parameter: the
// argument must implement the call with this method.
type dispatch struct {
	call   *Site
	method *Func
	param  int
	of     string // the function that has the parameter
}

func dispatchOn(v effects.Value, in *Func, call *Site, method *Func) dispatch {
	if v.Kind != effects.Param {
		return dispatch{}
	}
	if v.Of == "" {
		v.Of = in.Key
	}
	return dispatch{call, method, v.Index, v.Of}
}

// bind checks an effect of a callee against the arguments of a site, and reports
// whether the effect can happen there.
func (p *Program) bind(e *Effect, s *Site, t Target) bool {
	d, settled := e.dispatch, false
	switch {
	case d.call == nil:
	case d.of != t.Key && t.Outer != "": // the parameter of a function around a closure
		settled = true
	case d.of != t.Key || t.Arg >= 0 || d.param >= len(s.Args):
		e.dispatch = dispatch{}
	default:
		given := p.given(d.call, s.Args[d.param], s.In)
		if given != nil && given[d.method] == absent {
			return false
		}
		settled = given[d.method] == certain
		e.perUse = e.perUse && !(settled && len(given) == 1)
		e.dispatch = dispatchOn(s.Args[d.param], s.In, d.call, d.method)
	}
	if e.perUse && !settled {
		e.Confidence, e.perUse = Low, false
	}
	if e.dispatch.call == nil && s.Iface != nil && t.Arg < 0 && len(s.Targets) > 1 {
		e.dispatch = dispatchOn(s.Recv, s.In, s, t.Func)
	}
	return true
}

// enclosing returns the function with the key that contains a closure, or nil.
func (p *Program) enclosing(key string, closure *Func) *Func {
	if len(closure.Args) > 0 {
		key += "[" + strings.Join(closure.Args, ",") + "]"
	}
	return p.nodes[key]
}
