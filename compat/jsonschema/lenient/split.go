package lenient

import (
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/schema/tags"
)

// A split is a place whose reader has a tag: a place for each case.
type split struct {
	tag     *tag
	values  map[string]*value.Value // of the reader's tag and the writer's
	cases   []tagCase
	places  []Place
	pruners []*pruner
	all     []int // the indices of the cases
}

// place pairs two locations. Only the reader's tag splits a place, so a writer with
// another tag counts as one that may write any name.
func (l *Lens) place(reader, writer location, pruned bool) Place {
	if reader != writer {
		if w := l.tagOf(writer); w != nil {
			if r := l.tagOf(reader); r == nil || r.name != w.name {
				writer = location{words: logic.True}
			}
		}
	}
	return Place{reader, writer, pruned}
}

// split returns nil if the reader has no tag at the place.
func (l *Lens) split(at Place) *split {
	r := l.tagOf(at.reader)
	if r == nil {
		return nil
	}
	if s := l.splits[at]; s != nil {
		return s
	}
	s, w := &split{tag: r, values: maps.Clone(r.values)}, l.tagOf(at.writer)
	if w != nil {
		maps.Copy(s.values, w.values)
	}
	if s.cases = casesOf(s.values); l.facts(at.reader.words).items {
		s.cases = append(s.cases, tagCase{key: noObject})
	}
	for i, c := range s.cases {
		writer := at.writer
		if w != nil {
			writer = l.in(w, c)
		}
		s.places = append(s.places, l.place(l.in(r, c), writer, true))
		s.pruners, s.all = append(s.pruners, l.pruner(r, c)), append(s.all, i)
	}
	l.splits[at] = s
	return s
}

// group returns the distinct results for some cases, in order, and the cases of each.
func group[T comparable](cases []int, of func(int) T) (results []T, members map[T][]int) {
	members = map[T][]int{}
	for _, i := range cases {
		result := of(i)
		if members[result] == nil {
			results = append(results, result)
		}
		members[result] = append(members[result], i)
	}
	return results, members
}

// guard states that a value is of one of the cases.
func (l *Lens) guard(s *split, cases []int) logic.Lit {
	t, name := l.table, s.tag.name
	having := func(values logic.Lit) logic.Lit {
		return t.And(t.Type(logic.Object), t.Requires(name), t.Every(name, values))
	}
	var values []*value.Value
	var either []logic.Lit
	for _, i := range cases {
		switch c := s.cases[i]; c.key {
		case otherValue:
			either = append(either, having(t.Enum(slices.Collect(maps.Values(s.values))).Not()))
		case absent:
			either = append(either, t.Requires(name).Not())
		case noObject:
			either = append(either, t.Type(logic.Object).Not())
		default:
			values = append(values, c.value)
		}
	}
	if len(values) > 0 {
		either = append(either, having(t.Enum(values)))
	}
	return t.Or(either...)
}

// closedCases is closed for the objects of a location with a tag.
func (l *Lens) closedCases(s *split) (parts []logic.Ref) {
	locations, cases := group(s.all, func(i int) location { return s.places[i].reader })
	for _, at := range locations {
		parts = append(parts, l.graph.Or(l.graph.Lit(l.guard(s, cases[at]).Not()), l.closed(at)))
	}
	return parts
}

// A caseView rewrites a subschema of the reader at a split place. It keeps the structure
// of the subschema, so that unchanged branches still cancel against the writer's.
type caseView struct {
	*Lens
	*split
	done map[string]logic.Ref
}

// view rewrites a part that matters in some cases only. In the others, the
// statements about the tag decide what encloses it, and these are never rewritten.
func (v caseView) view(schema logic.Lit, cases []int) logic.Ref {
	cases = slices.DeleteFunc(slices.Clone(cases), func(i int) bool {
		return v.cases[i].key != noObject && v.pruners[i].state(schema) != tags.Open
	})
	places, members := group(cases, func(i int) Place { return v.places[i] })
	n := v.table.Node(schema)
	switch {
	case len(places) == 0:
		return v.graph.Lit(schema)
	case len(places) == 1:
		return v.Lens.view(schema, places[0])
	case n.Kind != logic.And && n.Kind != logic.OneOf:
		return v.atom(schema, places, members)
	}
	key := fmt.Sprint(schema, cases)
	if _, ok := v.done[key]; !ok {
		if !v.spend(len(n.Args)) {
			return v.tooLarge()
		}
		args := make([]logic.Ref, len(n.Args))
		for i, arg := range n.Args {
			args[i] = v.view(arg, cases)
		}
		if v.done[key] = v.graph.Node(logic.Node{Kind: n.Kind}, args...); schema.Negative() {
			v.done[key] = v.done[key].Not()
		}
	}
	return v.done[key]
}

// atom states the view of each place for its cases, and the statement itself for all others.
func (v caseView) atom(schema logic.Lit, places []Place, cases map[Place][]int) logic.Ref {
	var parts []logic.Ref
	var changed []int
	for _, at := range places {
		if !v.unchanged(schema, at) && !v.clear(at) {
			changed = append(changed, cases[at]...)
			parts = append(parts, v.graph.Or(v.graph.Lit(v.guard(v.split, cases[at]).Not()), v.Lens.view(schema, at)))
		}
	}
	return v.graph.And(append(parts, v.graph.Lit(v.table.Or(v.guard(v.split, changed), schema)))...)
}

// membersByCase is Members at a split place.
func (l *Lens) membersByCase(s *split, region *logic.Region) []Part {
	var distinct []Part
	cases := map[Part][]int{}
	for i, at := range s.places {
		if s.cases[i].key == noObject {
			continue
		}
		for _, part := range l.Members(at, region) {
			if cases[part] == nil {
				distinct = append(distinct, part)
			}
			cases[part] = append(cases[part], i)
		}
	}
	for i, part := range distinct {
		if len(cases[part]) < len(s.cases) {
			distinct[i].Only = l.table.And(part.Only, l.guard(s, cases[part]))
		}
	}
	return distinct
}
