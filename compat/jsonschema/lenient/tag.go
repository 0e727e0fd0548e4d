package lenient

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/schema/tags"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A location is all that a schema says of the values at one path, word for word,
// without the branches that some of their tags rule out.
type location struct {
	words logic.Lit
	tags  uint8 // used so far
}

// whole returns the location with all its branches, whatever the tags.
func (at location) whole() location { return location{at.words, tags.Max} }

// A tag is the member by which a location tells its branches apart; see package tags.
type tag struct {
	at     location
	name   *logic.Region
	values map[string]*value.Value
	cases  map[string]location // by the key of the case, once asked for
}

// A tagCase is the objects whose tag has one value, or else one of the sets below.
type tagCase struct {
	key   string
	value *value.Value
}

// The keys of the cases without a value. No value has such a key.
const (
	otherValue = "\xffother"
	absent     = "\xffabsent"
	noObject   = "\xffno object"
)

// tagOf returns nil if the location has no tag.
func (l *Lens) tagOf(at location) *tag {
	if at.tags == tags.Max || l.flat(at.words) {
		return nil
	}
	if f := l.facts(at.words); f.free || !f.chooses {
		return nil
	}
	t, ok := l.tags[at]
	if !ok {
		t = l.chooseTag(at)
		l.tags[at] = t
	}
	return t
}

func (l *Lens) chooseTag(at location) *tag {
	var candidates tags.Candidates
	lists := map[string][]*list{}
	l.inPlace(at.words, map[logic.Lit]bool{}, func(atom logic.Lit) {
		if n := l.table.Node(atom); n.OfOneMember() {
			if listed, name := l.listOf(n.Args[0]), n.Region.Names[0]; listed != nil {
				candidates.Add(name, listed.keys, listed.excluded != atom.Negative())
				lists[name] = append(lists[name], listed)
			}
		}
	})
	name, keys := candidates.Choose(int(at.tags))
	if keys == nil {
		return nil
	}
	t := &tag{at: at, name: l.table.Name(name), values: map[string]*value.Value{}, cases: map[string]location{}}
	for _, listed := range lists[name] {
		maps.Copy(t.values, listed.values)
	}
	return t
}

// casesOf lists the cases of objects for the values of a tag.
func casesOf(values map[string]*value.Value) []tagCase {
	var cases []tagCase
	for _, key := range slices.Sorted(maps.Keys(values)) {
		cases = append(cases, tagCase{key, values[key]})
	}
	return append(cases, tagCase{key: otherValue}, tagCase{key: absent})
}

// in returns the location of the values of a case.
func (l *Lens) in(t *tag, c tagCase) location {
	if c.value != nil && t.values[c.key] == nil {
		c = tagCase{key: otherValue}
	}
	at, ok := t.cases[c.key]
	if !ok {
		at = t.at.whole()
		if p := l.pruner(t, c); c.key != noObject && !p.state(at.words).Fails() {
			named := l.table.Make(logic.Node{Kind: logic.Mention, Region: t.name}, nil)
			at = location{l.table.All(p.prune(at.words), l.table.Type(logic.Object), named), t.at.tags + 1}
		}
		t.cases[c.key] = at
	}
	return at
}

// settled returns the location of one value: without the branches that its tags rule out.
func (l *Lens) settled(at location, v *value.Value) location {
	for t := l.tagOf(at); t != nil && v.Kind == jsondoc.Object; t = l.tagOf(at) {
		c := tagCase{key: absent}
		if member := v.Get(t.name.Names[0]); member != nil {
			c = tagCase{member.Key(), member}
		}
		at = l.in(t, c)
	}
	return at
}

// A pruner evaluates formulas for the objects of one case.
type pruner struct {
	*Lens
	tag    *tag
	of     tagCase
	states map[int32]tags.State
	pruned map[int32]logic.Lit
}

func (l *Lens) pruner(t *tag, c tagCase) *pruner {
	return &pruner{l, t, c, map[int32]tags.State{}, map[int32]logic.Lit{}}
}

func (p *pruner) state(at logic.Lit) tags.State {
	if at.Negative() {
		return p.state(at.Not()).Not()
	}
	n := p.table.Node(at)
	if n.Kind != logic.And && n.Kind != logic.OneOf {
		return p.atom(at, n)
	}
	s, ok := p.states[at.Node()]
	if !ok {
		s = p.combined(n)
		p.states[at.Node()] = s
	}
	return s
}

func (p *pruner) combined(n *logic.Node) tags.State {
	p.work++
	if standIn, ok := p.table.StandIn(n); ok {
		return p.state(standIn)
	}
	if n.Kind == logic.OneOf {
		states := make([]tags.State, len(n.Args))
		for i, arg := range n.Args {
			states[i] = p.state(arg)
		}
		return tags.OneOf(states)
	}
	s := tags.Always
	for i := 0; i < len(n.Args) && s != tags.Refuted; i++ {
		s = min(s, p.state(n.Args[i]))
	}
	return s
}

func (p *pruner) atom(at logic.Lit, n *logic.Node) tags.State {
	switch ofTag := n.Region == p.tag.name; {
	case n.Kind == logic.Required && ofTag:
		return tags.Of(p.of.key != absent)
	case n.Kind == logic.Every && ofTag:
		return p.member(n.Args[0])
	case n.Kind == logic.Mention && !ofTag && !n.Region.Empty():
		return tags.Open
	case !p.admits(at, logic.Object):
		return tags.Never
	case !p.admits(at.Not(), logic.Object):
		return tags.Always
	}
	return tags.Open
}

// member judges the tag by its subschema.
func (p *pruner) member(schema logic.Lit) tags.State {
	if p.of.value != nil {
		return p.stateFor(schema, p.of.value)
	}
	if p.of.key == absent {
		return tags.Implied
	}
	listed := p.listOf(schema)
	if listed == nil || slices.ContainsFunc(listed.keys, func(key string) bool { return p.tag.values[key] == nil }) {
		return tags.Open
	}
	return tags.Of(listed.excluded)
}

// prune replaces the parts that the case decides by constants.
func (p *pruner) prune(at logic.Lit) logic.Lit {
	n := p.table.Node(at)
	if s := p.state(at); s != tags.Open {
		return constant(s.Holds())
	}
	if standIn, ok := p.table.StandIn(n); ok {
		return standIn.With(at.Negative())
	}
	if n.Kind == logic.Mention && n.Region.Lists(p.tag.name.Names[0]) { // a second tag may decide the rest
		rest := p.table.Region(false, logic.Difference(n.Region.Names, p.tag.name.Names), nil)
		return p.table.Make(logic.Node{Kind: logic.Mention, Region: rest}, nil).With(at.Negative())
	}
	if n.Kind != logic.And && n.Kind != logic.OneOf {
		return at
	}
	pruned, ok := p.pruned[at.Node()]
	if !ok {
		args := make([]logic.Lit, len(n.Args))
		for i, arg := range n.Args {
			args[i] = p.prune(arg)
		}
		pruned = p.table.Keep(logic.Node{Kind: n.Kind}, args)
		p.pruned[at.Node()] = pruned
	}
	return pruned.With(at.Negative())
}
