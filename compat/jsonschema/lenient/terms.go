package lenient

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// terms are a location in disjunctive normal form: alternatives, each an ascending
// set of sub-schemas. Nested alternatives grow at each level of a schema that refers
// to itself; of these there are only so many.
type terms [][]logic.Lit

// maxMultiplied bounds the sub-schemas in all alternatives that are multiplied out.
const maxMultiplied = 256

// size counts the sub-schemas, and each alternative as one more.
func (ts terms) size() (n int) {
	for _, term := range ts {
		n += 1 + len(term)
	}
	return n
}

func only(l logic.Lit) terms {
	if l == logic.True {
		return terms{nil}
	}
	return terms{{l}}
}

// lit returns the location word for word.
func (ts terms) lit(t *logic.Table) logic.Lit {
	if len(ts) == 1 {
		return t.All(ts[0]...)
	}
	alternatives := make([]logic.Lit, len(ts))
	for i, term := range ts {
		alternatives[i] = t.All(term...)
	}
	return t.Choice(alternatives...)
}

// and multiplies out. Where that is too much, the longer one counts as one sub-schema.
func (ts terms) and(t *logic.Table, other terms) terms {
	if len(ts) < len(other) {
		ts, other = other, ts
	}
	if len(ts) > 1 && ts.size()*len(other)+other.size()*len(ts) > maxMultiplied {
		return other.and(t, only(ts.lit(t)))
	}
	product := make(terms, 0, len(ts)*len(other))
	for _, a := range ts {
		for _, b := range other {
			both := slices.Concat(a, b)
			slices.Sort(both)
			product = append(product, slices.Compact(both))
		}
	}
	return product.reduced()
}

// reduced leaves out each alternative that is the union of others: it lets in no
// value and mentions no name that they do not. It overwrites the list.
func (ts terms) reduced() terms {
	if len(ts) == 1 {
		return ts
	}
	slices.SortFunc(ts, slices.Compare)
	if ts = slices.CompactFunc(ts, slices.Equal); ts.size() > maxMultiplied {
		return ts
	}
	return slices.DeleteFunc(slices.Clone(ts), ts.compose)
}

// compose reports whether shorter alternatives add up to the term.
func (ts terms) compose(term []logic.Lit) bool {
	lacks := func(l logic.Lit) bool { return !slices.Contains(term, l) }
	return len(term) > 1 && !slices.ContainsFunc(term, func(l logic.Lit) bool {
		return !slices.ContainsFunc(ts, func(part []logic.Lit) bool {
			return len(part) < len(term) && slices.Contains(part, l) && !slices.ContainsFunc(part, lacks)
		})
	})
}
