package lenient

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A step leads from a location to that of a member or an item. Names that
// nobody mentions are told apart by the patterns that they match.
type step struct {
	item    bool
	index   int
	name    string // a mentioned name
	unnamed bool   // any other name, matching just the patterns in matched
	matched string // key of the set
	set     []*logic.Pattern
}

func itemStep(i int) step       { return step{item: true, index: i} }
func nameStep(name string) step { return step{name: name} }

func otherStep(matched []*logic.Pattern) step {
	s := step{unnamed: true, set: matched}
	for _, p := range matched {
		s.matched += p.Source + "\x00"
	}
	return s
}

// in reports whether the member that the step leads to lies in the region.
func (s *step) in(r *logic.Region) logic.Truth {
	if !s.unnamed {
		return r.Has(s.name)
	}
	in := logic.TruthOf(slices.ContainsFunc(r.Patterns, func(p *logic.Pattern) bool { return slices.Contains(s.set, p) }))
	if r.Complement {
		return in.Not()
	}
	return in
}

type stepKey struct {
	from    logic.Lit
	item    bool
	index   int
	unnamed bool
	name    string // or matched
}

// maxFormula bounds the statements in the formula of one location, which grows
// where more alternatives nest in a schema that refers to itself than are multiplied out.
const maxFormula = 2_000

// step returns the location that a step leads to: the formula of what the
// branches at hand say about it. What contains says may be of another item, so
// it is one alternative.
func (l *Lens) step(from logic.Lit, s step) logic.Lit {
	key := stepKey{from, s.item, s.index, s.unnamed, s.name + s.matched}
	if to, ok := l.below[key]; ok {
		return to
	}
	to := logic.True // below a free location all is free
	if f := l.facts(from); s.item && f.arrays || !s.item && !f.free {
		w := walker{Lens: l, step: &s, done: map[logic.Lit]terms{}}
		if said := w.walk(from, logic.True); said != nil {
			to = said.lit(l.table)
		}
		if w.unsure || w.count > maxFormula || !l.spend(0) {
			to = l.beyond
		}
	}
	l.below[key] = to
	return to
}

// A walker takes one step from all parts of a location.
type walker struct {
	*Lens
	step   *step
	done   map[logic.Lit]terms
	count  int  // of the statements so far
	unsure bool // what is known below hangs on a pattern that nobody can judge
}

// walk returns what a part of a location says of the step, or nil if that is the
// constant which changes nothing beside the other parts.
func (w *walker) walk(at, neutral logic.Lit) terms {
	n := w.table.Node(at)
	if n.Kind != logic.And && n.Kind != logic.OneOf {
		if l := w.atom(at); l != neutral {
			return only(l)
		}
		return nil
	}
	if part := w.combined(n, at); len(part) > 1 || !slices.Equal(part[0], only(neutral)[0]) {
		return part
	}
	return nil
}

// atom returns what a statement that is no combination says of the step.
func (w *walker) atom(at logic.Lit) logic.Lit {
	n, s := w.table.Node(at), w.step
	negative := at.Negative()
	switch n.Kind {
	case logic.Constant, logic.Mention:
		return constant(!negative)
	case logic.Opaque: // it may know any name, here and below
		return at.With(negative)
	case logic.Typed:
		return constant((n.Of&s.parent() != 0) != negative)
	case logic.Enum:
		return w.walkEnum(n, s, negative)
	case logic.Every:
		if s.item {
			break
		}
		in := s.in(n.Region)
		if in == logic.Yes {
			return n.Args[0].With(negative)
		}
		w.unsure = w.unsure || in == logic.Unknown && !w.flat(n.Args[0])
	case logic.Each:
		if s.item && n.N <= s.index && s.index < n.M {
			return n.Args[0].With(negative)
		}
	case logic.AtLeast, logic.AtMost:
		if s.item {
			return w.table.Choice(logic.True, n.Args[0].With(negative))
		}
	}
	return constant(!negative || n.Of&s.parent() != 0)
}

// combined walks a conjunction or the branches of a choice that let in a value
// of the type to step into.
func (w *walker) combined(n *logic.Node, at logic.Lit) terms {
	if to, ok := w.done[at]; ok {
		return to
	}
	all := (n.Kind == logic.And) != at.Negative()
	var to terms
	for _, arg := range w.speaking(n.Args, at.Node(), w.step) {
		if w.work++; w.count > maxFormula {
			break
		}
		if arg = arg.With(at.Negative()); !all && !w.admits(arg, w.step.parent()) {
			continue
		}
		part := w.walk(arg, constant(all))
		if w.count += len(part); all && to != nil && part != nil {
			to = to.and(w.table, part)
		} else {
			to = append(to, part...)
		}
	}
	if to == nil {
		to = only(constant(all))
	}
	w.done[at] = to.reduced()
	return w.done[at]
}

func (s *step) parent() logic.Types {
	if s.item {
		return logic.Array
	}
	return logic.Object
}

func constant(b bool) logic.Lit {
	if b {
		return logic.True
	}
	return logic.False
}

func (l *Lens) walkEnum(n *logic.Node, s *step, negative bool) logic.Lit {
	var below []*value.Value
	for _, v := range n.Values {
		switch {
		case s.item && v.Kind == jsondoc.Array && s.index < len(v.Items):
			below = append(below, v.Items[s.index])
		case !s.item && v.Kind == jsondoc.Object && !s.unnamed && v.Get(s.name) != nil:
			below = append(below, v.Get(s.name))
		}
	}
	if negative { // the value may differ elsewhere; the names are known all the same
		return l.table.Choice(logic.True, l.table.Enum(below))
	}
	return l.table.Enum(below)
}
