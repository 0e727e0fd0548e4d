package reasons

import (
	"encoding/binary"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
)

// given is what the writer states for certain of some values. Statements of the
// reader that are among it need no search.
type given struct {
	all     []logic.Lit     // ascending, without the fields of records
	records []*logic.Record // of the long conjunctions among all
}

// with adds literals, and the arguments of those that are conjunctions.
func (g given) with(t *logic.Table, lits ...logic.Lit) given {
	g.all, g.records = slices.Concat(g.all, lits), slices.Clip(g.records)
	for _, l := range lits {
		n := t.Node(l)
		if n.Kind != logic.And || l.Negative() {
			continue
		}
		if r := t.Record(l); r != nil {
			g.all, g.records = append(g.all, r.Others...), append(g.records, r)
		} else {
			g.all = append(g.all, n.Args...)
		}
	}
	slices.Sort(g.all)
	return g
}

// has reports whether a literal is stated.
func (g given) has(t *logic.Table, l logic.Lit) bool {
	if n := t.Node(l); n.OfOneMember() && slices.ContainsFunc(g.records, func(r *logic.Record) bool { return r.Field(n.Region).Lit == l }) {
		return true
	}
	_, stated := slices.BinarySearch(g.all, l)
	return stated
}

// recorded appends what records ask of just the members in a region.
func (g given) recorded(list []logic.Lit, name *logic.Region) []logic.Lit {
	for _, r := range g.records {
		if says := r.Field(name).Says; says != logic.True {
			list = append(list, says)
		}
	}
	return list
}

// below returns what is given of the values that just the step leads to.
func (g given) below(t *logic.Table, step compile.Step) given {
	var said []logic.Lit
	for _, l := range g.all {
		n := t.Node(l)
		switch {
		case l.Negative():
		case n.Kind == logic.Every && step.Region != nil && n.Region == step.Region,
			n.Kind == logic.Each && step.Items && n.N <= step.From && step.To <= n.M:
			said = append(said, n.Args[0])
		}
	}
	if step.Region != nil {
		said = g.recorded(said, step.Region)
	}
	return given{}.with(t, said...)
}

// follows reports whether l is given, or no member is left that breaks what it says
// of members, by the statements alone that speak of the same ones: then no event need be
// looked for.
func (w *walker) follows(given given, l logic.Lit) bool {
	if l == logic.True || given.has(w.Table, l) {
		return true
	}
	n := w.Table.Node(l)
	switch {
	case n.Kind == logic.And && !l.Negative():
		return !slices.ContainsFunc(n.Args, func(arg logic.Lit) bool { return !w.follows(given, arg) })
	case n.Kind != logic.Every || l.Negative():
		return false
	}
	member := given.recorded([]logic.Lit{n.Args[0].Not()}, n.Region)
	for _, g := range given.all {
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
