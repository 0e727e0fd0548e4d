package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// Bounds on relating the branches of unions.
const (
	minBranches = 6 // branches that do not cancel: fewer cost less to try against each other
	maxCommon   = 3 // branches that a trait may be found in and still tell which one is meant
)

// relate proves once the implications between each branch of a union and its
// matching negated branch, and records them as clauses.
// Without them, a oneOf whose branches all changed alike costs one search for each
// pair of branches. It reports whether there are new clauses.
func (f *frame) relate() bool {
	before := len(f.clauses)
	for i := range before {
		c := &f.clauses[i]
		if c.satisfied != 0 || c.related != 0 || c.rule == notOne || len(c.lits) < minBranches || slices.Contains(f.roots, f.aside()) {
			continue
		}
		if negated := f.negatedBranches(); len(negated) >= minBranches {
			c.related = f.clock
			f.relateUnion(*c, negated)
		}
	}
	return len(f.clauses) > before
}

// aside is true, and marks a state that is about the same value as the one above
// it. Such a state asks for no other, and so is never met inside itself but for a
// member or an item.
func (f *frame) aside() logic.Lit {
	return f.table.Make(logic.Node{Kind: logic.Mention, Region: f.table.Everything()}, nil)
}

func (f *frame) relateUnion(union clause, negated []logic.Lit) {
	branches := make([]logic.Lit, len(union.lits))
	for i := range branches {
		branches[i] = union.lit(i)
	}
	pairs := f.matchBranches(branches, negated)
	if len(pairs) < minBranches {
		return
	}
	context := append(f.atoms(), sourced{lit: f.aside()})
	for _, l := range f.common(branches) {
		context = append(context, sourced{l, union.why})
	}
	for _, p := range pairs {
		if f.implies(context, p[0], p[1]); union.rule == exactly {
			f.implies(context, p[1], p[0])
		}
	}
}

// implies adds the clause that one literal implies another, if the context makes it so.
func (f *frame) implies(context []sourced, a, b logic.Lit) {
	if out := f.inner(append(slices.Clip(context), sourced{lit: a}, sourced{lit: b.Not()})); out.status == Empty {
		f.clauses = append(f.clauses, clause{of: logic.True, rule: some, lits: []logic.Lit{a.Not(), b}, why: out.core})
	}
}

// negatedBranches lists the branches of negated unions.
func (f *frame) negatedBranches() (list []logic.Lit) {
	f.work += len(f.clauses)
	for _, c := range f.clauses {
		if c.rule == notOne {
			list = append(list, c.lits...)
		} else if c.rule == some && c.of != logic.True {
			list = append(list, c.of.Not())
		}
	}
	return list
}

// atoms lists the facts that leave no choice.
func (f *frame) atoms() []sourced {
	list := []sourced{{f.table.Type(f.types), f.whyNot(logic.All &^ f.types)}}
	for _, x := range f.facts {
		if kind := f.table.Node(x.lit).Kind; kind != logic.And && kind != logic.OneOf {
			list = append(list, sourced(x))
		}
	}
	for _, r := range f.records {
		for _, field := range r.Fields {
			list = append(list, sourced{field.Lit, r.why})
		}
	}
	return list
}

// common returns what all the branches say.
func (f *frame) common(branches []logic.Lit) []logic.Lit {
	shared := slices.Clone(f.conjuncts(branches[:1]))
	for i := range branches {
		said := f.conjuncts(branches[i : i+1])
		shared = slices.DeleteFunc(shared, func(l logic.Lit) bool { return !slices.Contains(said, l) })
	}
	return shared
}

// A trait is what a branch says, or a name that it says something of.
type trait struct {
	says logic.Lit
	name *logic.Region
}

func (f *frame) traits(branch logic.Lit) (list []trait) {
	for _, l := range f.conjuncts([]logic.Lit{branch}) {
		if list = append(list, trait{says: l}); f.table.Node(l).OfOneMember() {
			list = append(list, trait{name: f.table.Node(l).Region})
		}
	}
	f.work += len(list)
	return list
}

// matchBranches pairs each branch that is a conjunction, and is not itself negated,
// with the negated branch that shares most of its rare traits.
func (f *frame) matchBranches(branches, negated []logic.Lit) (pairs [][2]logic.Lit) {
	slices.Sort(negated)
	branches = slices.DeleteFunc(slices.Clone(branches), func(b logic.Lit) bool {
		_, cancels := slices.BinarySearch(negated, b)
		return cancels || b.Negative() || f.table.Node(b).Kind != logic.And
	})
	if len(branches) < minBranches {
		return nil
	}
	f.table.Sort(negated) // the first of equals is the same in each run
	having := map[trait][]logic.Lit{}
	for _, r := range negated {
		for _, t := range f.traits(r) {
			having[t] = append(having[t], r)
		}
	}
	for _, b := range branches {
		best, shares := b, map[logic.Lit]int{}
		for _, t := range f.traits(b) {
			if len(having[t]) > maxCommon {
				continue
			}
			for _, r := range having[t] {
				if shares[r]++; shares[r] > shares[best] {
					best = r
				}
			}
		}
		if best != b {
			pairs = append(pairs, [2]logic.Lit{b, best})
		}
	}
	return pairs
}
