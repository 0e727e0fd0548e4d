package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// forbidden reports whether the facts allow no member of a name.
func (f *frame) forbidden(name *logic.Region) (deps, bool) {
	for said := range f.about(name) {
		if said.lit == logic.False {
			return said.why, true
		}
	}
	f.work += len(f.closed) / 2
	for _, i := range f.closed {
		if f.table.Node(f.facts[i].lit).Region.Has(name.Names[0]) == logic.Yes {
			return f.facts[i].why, true
		}
	}
	return deps{}, false
}

// listValue judges what is said of the members in a list of names, by the names
// that the object is closed to: it holds if none of those is listed, and forbids
// in vain if one that is listed must be there. With such a list a lenient reader
// says that a closed branch has none of the other branches' properties.
func (f *frame) listValue(n *logic.Node) (logic.Truth, deps) {
	if n.Region.Complement || len(n.Region.Patterns) > 0 {
		return logic.Unknown, deps{}
	}
	for _, i := range f.closed {
		closed, why := f.table.Node(f.facts[i].lit).Region, f.facts[i].why
		if !closed.Complement || len(closed.Patterns)+len(closed.Within) > 0 || len(closed.Names) > maxBeside {
			continue
		}
		if f.work += len(closed.Names); !slices.ContainsFunc(closed.Names, n.Region.Lists) {
			return logic.Yes, why
		}
		if n.Args[0] == logic.False {
			if demand, ok := f.demandsListed(closed.Names, n.Region); ok {
				return logic.No, why.or(demand)
			}
		}
	}
	return logic.Unknown, deps{}
}

// maxDemands bounds the demands that a list of names is held against.
const maxDemands = 4

// demandsListed looks for a demand that no allowed name meets but a listed one.
func (f *frame) demandsListed(allowed []string, list *logic.Region) (deps, bool) {
	for _, i := range f.demands[:min(len(f.demands), maxDemands)] {
		f.work += len(allowed)
		within := f.table.Node(f.facts[i].lit).Region
		if !slices.ContainsFunc(allowed, func(name string) bool { return within.Has(name) != logic.No && !list.Lists(name) }) {
			return f.facts[i].why, true
		}
	}
	return deps{}, false
}
