package lenient

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/schema/tags"
)

// A list is the few scalars that a formula allows, or that its negation does.
type list struct {
	keys     []string // ascending
	values   map[string]*value.Value
	excluded bool // the formula allows all other values
}

// listOf returns nil if the formula is no list.
func (l *Lens) listOf(of logic.Lit) *list {
	found, ok := l.lists[of]
	if !ok {
		if found = l.allowed(of); found == nil {
			if found = l.allowed(of.Not()); found != nil {
				found.excluded = true
			}
		}
		l.lists[of] = found
	}
	return found
}

func (l *Lens) allowed(by logic.Lit) *list {
	for of := range (logic.All &^ logic.Null &^ logic.Boolean).Each {
		if !(&probe{table: l.table, of: of}).state(by).Fails() {
			return nil
		}
	}
	values := map[string]*value.Value{}
	for _, v := range []*value.Value{value.Null(), value.Bool(false), value.Bool(true)} {
		values[v.Key()] = v
	}
	l.inPlace(by, map[logic.Lit]bool{}, func(atom logic.Lit) {
		for _, v := range l.table.Node(atom).Values {
			values[v.Key()] = v
		}
	})
	l.spend(len(values))
	maps.DeleteFunc(values, func(_ string, v *value.Value) bool { return l.stateFor(by, v).Fails() })
	return &list{keys: slices.Sorted(maps.Keys(values)), values: values}
}

// inPlace visits the atoms of a formula, with their signs.
func (l *Lens) inPlace(at logic.Lit, seen map[logic.Lit]bool, visit func(atom logic.Lit)) {
	if n := l.table.Node(at); n.Kind != logic.And && n.Kind != logic.OneOf {
		visit(at)
	} else if _, aside := l.table.StandIn(n); !aside && !seen[at] {
		seen[at] = true
		l.spend(len(n.Args))
		for _, arg := range n.Args {
			l.inPlace(arg.With(at.Negative()), seen, visit)
		}
	}
}

// stateFor judges a value by the types and enumerations of a formula alone.
func (l *Lens) stateFor(of logic.Lit, v *value.Value) tags.State {
	return (&probe{table: l.table, of: logic.TypeOf(v), value: v}).state(of)
}

// A probe is a value of a tag.
type probe struct {
	table *logic.Table
	of    logic.Types
	value *value.Value // nil: any value of the type that no enumeration lists as a scalar
	done  map[int32]tags.State
}

func (p *probe) state(at logic.Lit) tags.State {
	s, ok := p.done[at.Node()]
	if !ok {
		s = p.node(at.Node(), p.table.Node(at))
	}
	if at.Negative() {
		return s.Not()
	}
	return s
}

func (p *probe) node(id int32, n *logic.Node) tags.State {
	switch n.Kind {
	case logic.Constant, logic.Typed:
		return tags.Of(n.Of&p.of != 0)
	case logic.Enum:
		if p.of&(logic.Object|logic.Array) != 0 && slices.ContainsFunc(n.Values, func(v *value.Value) bool { return logic.TypeOf(v) == p.of }) {
			return tags.Open
		}
		return tags.Of(p.value != nil && n.Lists(p.value))
	case logic.And, logic.OneOf:
		states := make([]tags.State, len(n.Args))
		for i, arg := range n.Args {
			states[i] = p.state(arg)
		}
		if p.done == nil {
			p.done = map[int32]tags.State{}
		}
		if p.done[id] = tags.AllOf(states); n.Kind == logic.OneOf {
			p.done[id] = tags.ExactlyOne(states)
		}
		return p.done[id]
	}
	return tags.Open
}
