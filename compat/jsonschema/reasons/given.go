package reasons

import (
	"encoding/binary"
	"iter"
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

// with adds a literal, and its arguments if it is a conjunction.
func (g given) with(t *logic.Table, l logic.Lit) given {
	var args []logic.Lit
	if n := t.Node(l); n.Kind == logic.And && !l.Negative() {
		args = n.Args
		if r := t.Record(l); r != nil {
			args, g.records = r.Others, append(slices.Clip(g.records), r)
		}
	}
	g.all = slices.Concat(g.all, args, []logic.Lit{l})
	slices.Sort(g.all)
	return g
}

// has reports whether a literal is stated.
func (g given) has(t *logic.Table, l logic.Lit) bool {
	if n := t.Node(l); n.OfOneMember() && !l.Negative() {
		for field := range g.fields(n.Region) {
			if field.Lit == l {
				return true
			}
		}
	}
	_, stated := slices.BinarySearch(g.all, l)
	return stated
}

// fields yields what records say of just the members in a region.
func (g given) fields(name *logic.Region) iter.Seq[logic.Field] {
	return func(yield func(logic.Field) bool) {
		for _, r := range g.records {
			for field := range r.About(name) {
				if !yield(field) {
					return
				}
			}
		}
	}
}

// below returns what is given of the values that just the step leads to.
func (g given) below(t *logic.Table, step compile.Step) (next given) {
	for _, l := range g.all {
		n := t.Node(l)
		switch {
		case l.Negative():
		case n.Kind == logic.Every && step.Region != nil && n.Region == step.Region,
			n.Kind == logic.Each && step.Items && n.N <= step.From && step.To <= n.M:
			next = next.with(t, n.Args[0])
		}
	}
	if step.Region != nil {
		for field := range g.fields(step.Region) {
			next = next.with(t, field.Says)
		}
	}
	return next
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
	member := []logic.Lit{n.Args[0].Not()}
	for field := range given.fields(n.Region) {
		member = append(member, field.Says)
	}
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
