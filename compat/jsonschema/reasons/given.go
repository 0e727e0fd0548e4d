package reasons

import (
	"encoding/binary"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
)

// conjuncts appends what a literal states for certain, conjunctions spelt out.
// Statements of the reader that are among them need no search.
func conjuncts(t *logic.Table, list []logic.Lit, l logic.Lit) []logic.Lit {
	list = append(list, l)
	if n := t.Node(l); n.Kind == logic.And && !l.Negative() {
		list = append(list, n.Args...)
	}
	return list
}

// given is what the writer states for certain of some values.
type given struct {
	all    []logic.Lit // ascending
	asked  int
	byName map[*logic.Region][]logic.Lit // once it is often asked; nil stands for several names
}

func newGiven(list []logic.Lit) *given {
	slices.Sort(list)
	return &given{all: list}
}

// about returns at least the statements about the members in a region.
func (g *given) about(t *logic.Table, r *logic.Region) []logic.Lit {
	if g.asked++; g.asked < 16 || len(g.all) < 32 || r == nil {
		return g.all
	}
	if g.byName == nil {
		g.byName = make(map[*logic.Region][]logic.Lit, len(g.all))
		for _, l := range g.all {
			if n := t.Node(l); n.OfOneMember() {
				g.byName[n.Region] = append(g.byName[n.Region], l)
			} else if n.Kind == logic.Every {
				g.byName[nil] = append(g.byName[nil], l)
			}
		}
	}
	return slices.Concat(g.byName[r], g.byName[nil])
}

// below returns what is given of the values that just the step leads to.
func (g *given) below(t *logic.Table, step compile.Step) *given {
	var list []logic.Lit
	for _, l := range g.about(t, step.Region) {
		n := t.Node(l)
		switch {
		case l.Negative():
		case n.Kind == logic.Every && step.Region != nil && n.Region == step.Region,
			n.Kind == logic.Each && step.Items && n.N <= step.From && step.To <= n.M:
			list = conjuncts(t, list, n.Args[0])
		}
	}
	return newGiven(list)
}

// follows reports whether l is given, or no member is left that breaks what it says
// of members, by the statements alone that speak of the same ones: then no event need be
// looked for.
func (w *walker) follows(given *given, l logic.Lit) bool {
	if _, stated := slices.BinarySearch(given.all, l); stated || l == logic.True {
		return true
	}
	n := w.Table.Node(l)
	switch {
	case n.Kind == logic.And && !l.Negative():
		return !slices.ContainsFunc(n.Args, func(arg logic.Lit) bool { return !w.follows(given, arg) })
	case n.Kind != logic.Every || l.Negative():
		return false
	}
	member := []logic.Lit{n.Args[0].Not()}
	for _, g := range given.about(w.Table, n.Region) {
		if m := w.Table.Node(g); m.Kind == logic.Every && !g.Negative() && within(n, m) {
			member = append(member, m.Args[0])
		}
	}
	return w.Search.Find(member...).Status == search.Empty
}

// within reports whether the names that one statement is about certainly are
// among those of another.
func within(part, whole *logic.Node) bool {
	if !part.OfOneMember() || whole.OfOneMember() {
		return part.Region == whole.Region
	}
	return whole.Region.Has(part.Region.Names[0]) == logic.Yes
}

// A meeting is a site of the reader and what the writer says of the same values.
type meeting struct {
	site  *compile.Site
	place lenient.Place
	given string
	exit  *compile.Part
}

// maxMeetings bounds the paths at which a meeting is looked into: definitions that
// refer to each other have very many, and break alike at all of them.
const maxMeetings = 2

// familiar counts a meeting, and reports whether it has been explained often enough.
func (w *walker) familiar(s *compile.Site, at position) bool {
	if len(at.given.all) == 0 || len(at.path) == 0 {
		return false
	}
	key := make([]byte, 0, 256)
	for _, l := range at.given.all {
		key = binary.LittleEndian.AppendUint32(key, uint32(l))
	}
	m := meeting{s, at.place, string(key), at.exit}
	w.met[m]++
	return w.met[m] > maxMeetings
}
