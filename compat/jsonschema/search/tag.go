package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// Bounds on what counts as a tag: a member by which branches tell themselves apart.
const (
	maxTags     = 16 // values that it may have
	maxTagDepth = 3  // objects that it stands in
	maxBeside   = 64 // statements beside it, in each of them
)

// discriminate judges what is wanted of a member by the tags that the facts
// allow it: if they all are as wanted, it is; if none is and the member is
// required, it is not.
func (f *frame) discriminate(name *logic.Region, wanted logic.Lit) (logic.Truth, deps) {
	for x := range f.about(name) {
		switch f.byTag(x.lit, wanted, maxTagDepth) {
		case logic.Yes:
			return logic.Yes, x.why
		case logic.No:
			if there, ok := f.required(name); ok && !there.lit.Negative() {
				return logic.No, x.why.or(there.why).or(f.whyNot(logic.All &^ logic.Object))
			}
		}
	}
	return logic.Unknown, deps{}
}

// byTag tells whether all values of one literal satisfy another, or none does,
// as far as enumerations of the value or of required members show it.
func (f *frame) byTag(allowed, wanted logic.Lit, depth int) logic.Truth {
	said := f.conjuncts([]logic.Lit{allowed})
	for _, l := range said {
		switch n := f.table.Node(l); {
		case l.Negative():
		case n.Kind == logic.Enum && len(n.Values) <= maxTags:
			truth := f.eval(wanted, n.Values[0])
			if !slices.ContainsFunc(n.Values[1:], func(v *value.Value) bool { return f.eval(wanted, v) != truth }) {
				return truth
			}
		case n.Kind == logic.Required && depth > 1 && slices.Contains(said, f.table.Type(logic.Object)):
			if f.byTag(f.ofMember(allowed, n.Region), f.ofMember(wanted, n.Region), depth-1) == logic.No {
				return logic.No
			}
		}
	}
	return logic.Unknown
}

// conjuncts spells out a list of one literal, if that is a short conjunction.
func (f *frame) conjuncts(one []logic.Lit) []logic.Lit {
	if n := f.table.Node(one[0]); n.Kind == logic.And && !one[0].Negative() && len(n.Args) <= maxBeside {
		f.work += len(n.Args) / 8
		return n.Args
	}
	return one
}

// ofMember returns something that a literal asks of the member of a name.
func (f *frame) ofMember(l logic.Lit, name *logic.Region) logic.Lit {
	for _, part := range f.conjuncts([]logic.Lit{l}) {
		if n := f.table.Node(part); n.Kind == logic.Every && n.Region == name && !part.Negative() {
			return n.Args[0]
		}
	}
	return logic.True
}
