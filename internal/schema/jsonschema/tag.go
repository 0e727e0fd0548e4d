package jsonschema

import (
	"maps"
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/schema/tags"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A tag is the member by which a location tells its branches apart; see package tags.
type tag struct {
	at     *location
	name   string
	values map[string]*jsondoc.Node
	cases  map[string]*location // by key, once asked for
}

// The keys of the cases without a value. No value has such a key.
const (
	otherValue = "other"
	absent     = "absent"
)

// tagOf returns nil if the location has no tag.
func (s *space) tagOf(l *location) *tag {
	f := s.factsOf(l)
	if f.free || !f.object || !f.chooses || l.tags == tags.Max {
		return nil
	}
	if !f.searched {
		f.searched, f.tag = true, s.chooseTag(l)
	}
	return f.tag
}

func (s *space) chooseTag(l *location) *tag {
	var candidates tags.Candidates
	lists := map[string][]*valueList{}
	leaves(l.expr(), false, map[signed]bool{}, func(e expr, negated bool) {
		if e.keyword.Name != "properties" {
			return
		}
		for _, m := range e.keyword.Value.Members {
			if listed := s.listOf(s.bundle.places[m.Value]); listed != nil {
				candidates.Add(m.Name, listed.keys, listed.excluded != negated)
				lists[m.Name] = append(lists[m.Name], listed)
			}
		}
	})
	name, keys := candidates.Choose(l.tags)
	if keys == nil {
		return nil
	}
	t := &tag{at: l, name: name, values: map[string]*jsondoc.Node{}, cases: map[string]*location{}}
	for _, listed := range lists[name] {
		maps.Copy(t.values, listed.values)
	}
	return t
}

// expr returns the formula of a location.
func (l *location) expr() expr {
	switch {
	case l == nil:
		return expr{op: all}
	case l.op == sub:
		return subOf(l.place)
	case l.op == negate:
		return not(subOf(l.place))
	case l.op == leaf:
		return expr{op: leaf, keyword: jsondoc.Member{Name: "const", Value: l.constant}, place: l.place}
	}
	e := expr{op: l.op, exclusive: l.op == some}
	for _, part := range l.parts {
		e.parts = append(e.parts, part.expr())
	}
	return e
}

// in returns the location of the objects of a case.
func (s *space) in(t *tag, key string) *location {
	l, ok := t.cases[key]
	if ok {
		return l
	}
	p := &pruner{space: s, tag: t, key: key, states: map[*place]tags.State{}, pruned: map[*place]*place{}}
	if e := t.at.expr(); p.state(e).Fails() {
		l = s.whole(t.at)
	} else {
		named := &jsondoc.Node{Kind: jsondoc.Object, Members: []jsondoc.Member{{Name: t.name}}}
		at := &place{node: &jsondoc.Node{Kind: jsondoc.Object}, doc: s.bundle.root}
		at.conjuncts = []expr{p.prune(e), isObject(at), {op: leaf, keyword: jsondoc.Member{Name: "properties", Value: named}, place: at}}
		l = s.intern(location{op: sub, place: at, size: 1, tags: t.at.tags + 1, by: p}, "tag"+strconv.Itoa(t.at.id)+key)
	}
	t.cases[key] = l
	return l
}

// whole returns the location with all its branches, whatever the tags.
func (s *space) whole(l *location) *location {
	copied := *l
	copied.tags, copied.facts = tags.Max, nil
	return s.intern(copied, "whole"+strconv.Itoa(l.id))
}

// settled returns the location of one value: without the branches that its tags rule out.
func (s *space) settled(l *location, n *jsondoc.Node) *location {
	if n.Kind != jsondoc.Object {
		return l
	}
	for t := s.tagOf(l); t != nil; t = s.tagOf(l) {
		l = s.in(t, t.caseOf(n.Get(t.name)))
	}
	return l
}

func (t *tag) caseOf(value *jsondoc.Node) string {
	if value == nil {
		return absent
	}
	if value.Kind < jsondoc.Array && checkNumbers(value) == nil {
		if key := equalityKey(value); t.values[key] != nil {
			return key
		}
	}
	return otherValue
}

// A Tag is the member by which a Location tells its branches apart. Each case has a
// Location of its own, which may have a second tag.
type Tag struct {
	Name          string
	Values        []*jsondoc.Node // scalars
	Cases         []*Location     // of the objects with each of the values
	Other, Absent *Location       // of those with any other value, and without the member
	Whole         *Location       // of values that are no objects
}

// TagAt returns nil if the location has no tag.
func TagAt(p *Projection, l *Location) *Tag {
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.space
	t := s.tagOf(l)
	if t == nil {
		return nil
	}
	found := &Tag{Name: t.name, Other: s.in(t, otherValue), Absent: s.in(t, absent), Whole: s.whole(l)}
	for _, key := range slices.Sorted(maps.Keys(t.values)) {
		found.Values, found.Cases = append(found.Values, t.values[key]), append(found.Cases, s.in(t, key))
	}
	return found
}

// IsCase reports whether the location is that of one case of a tag. Only objects stand there.
func IsCase(l *Location) bool { return l != nil && l.by != nil }

// Refutes reports whether the tags of a case keep all its objects from satisfying the schema.
func Refutes(p *Projection, l *Location, schema *Place) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	for ; IsCase(l); l = l.by.tag.at {
		if l.by.state(subOf(schema)) == tags.Refuted {
			return true
		}
	}
	return false
}
