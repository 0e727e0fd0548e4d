package search

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// values gives every item its value, different ones if the items are unique.
func (a *array) values() outcome {
	var doubt *outcome
	used := make([]*value.Value, 0, len(a.slots))
	for i := range a.slots {
		out := a.itemValue(i, used)
		switch {
		case out.status == Empty && len(used) > 0 && a.unique != nil:
			return a.match()
		case out.status == Empty:
			return out
		case out.status == Unknown:
			doubt = new(out)
		default:
			a.slots[i].value = out.value
			used = append(used, out.value)
		}
	}
	if doubt != nil {
		return *doubt
	}
	return a.pad(used)
}

// pad adds to the values of the slots those that the length asks for.
func (a *array) pad(items []*value.Value) outcome {
	n := a.padding()
	if n == 0 {
		return a.build(items)
	}
	state := a.state(len(items))
	if a.unique != nil {
		more, out := a.distinct(state, items, n, a.leastBy.lit)
		switch out.status {
		case Empty:
			return a.match()
		case Unknown:
			return out
		}
		return a.build(append(items, more...))
	}
	out := a.inner(state)
	switch {
	case out.status != Found:
		out.core = out.core.or(a.existence())
		return out
	case n > maxAlike:
		return large(a.leastBy.lit)
	}
	return a.build(append(items, slices.Repeat([]*value.Value{out.value}, n)...))
}

// itemValue solves one item, apart from the values given.
func (a *array) itemValue(at int, except []*value.Value) outcome {
	if twin := a.slots[at].twin; twin >= 0 {
		return a.twins(twin, at)
	}
	state := a.state(at)
	for later := at + 1; later < len(a.slots); later++ { // an item with a later twin satisfies both
		if a.slots[later].twin == at {
			state = append(state, a.state(later)...)
		}
	}
	if s := &a.slots[at]; s.seen.lit != logic.True {
		return a.alike(s, state, except)
	}
	if a.unique != nil && len(except) > 0 {
		state = append(state, a.unlike(except))
	}
	out := a.inner(state)
	out.core = out.core.or(a.existence())
	return out
}

// unlike states that a unique item differs from the others, as they are seen.
func (a *array) unlike(others []*value.Value) sourced {
	same := []logic.Lit{a.table.Enum(others)}
	for _, v := range others {
		if seen := a.seen(v); seen != nil {
			same = append(same, a.sight.Same(seen))
		}
	}
	return sourced{a.table.Or(same...).Not(), a.unique.why}
}

// seen returns what is compared of a unique item, or nil if it is taken as it is.
func (a *array) seen(v *value.Value) *value.Value {
	if a.sight == nil {
		return nil
	}
	a.work += lookAt + len(v.Key())
	return a.sight.Project(v)
}

// alike solves an item that looks as an earlier one. That there is none is no
// proof: another earlier one might have one.
func (a *array) alike(s *slot, state []sourced, except []*value.Value) outcome {
	seen, first := a.table.Node(s.seen.lit).Seen, a.slots[s.like].value
	if first != nil {
		if first = seen.Project(first); first != nil {
			state = append(state, sourced{seen.Same(first), s.seen.why})
			if a.unique != nil && len(except) > 0 {
				state = append(state, a.unlike(except))
			}
			if out := a.inner(state); out.status != Empty {
				return out
			}
		}
	}
	return doubtful(Doubt{Kind: Reference, Atom: s.seen.lit})
}

func (a *array) twins(first, second int) outcome {
	if a.unique != nil {
		return empty(a.existence().or(a.unique.why))
	}
	return found(a.slots[first].value)
}

func (a *array) build(items []*value.Value) outcome {
	size := 0
	for _, item := range items {
		size += len(item.Key()) + len(",")
	}
	if !a.affords(size) {
		return large(a.leastBy.lit)
	}
	return found(value.Array(items))
}

// match settles unique items that greedy choice could not: each item gets up
// to as many candidates as there are items, and a bipartite matching tells
// whether all can differ (Hall: more candidates never help).
func (a *array) match() outcome {
	n := len(a.slots) + a.padding()
	var pool []*value.Value
	if a.padding() > 0 {
		var out outcome
		if pool, out = a.distinct(a.state(len(a.slots)), nil, n, a.leastBy.lit); out.status == Unknown {
			return out
		}
	}
	switch {
	case len(pool) < a.padding():
		return empty(a.everything())
	case n > maxFill:
		return large(a.leastBy.lit)
	}
	candidates := make([][]*value.Value, len(a.slots), n)
	for i := range a.slots {
		if s := a.slots[i].seen; s.lit != logic.True {
			return doubtful(Doubt{Kind: Reference, Atom: s.lit})
		}
		for len(candidates[i]) < n {
			out := a.itemValue(i, candidates[i])
			if out.status == Unknown {
				return out
			}
			if out.status == Empty {
				break
			}
			candidates[i] = append(candidates[i], out.value)
		}
	}
	return a.matching(append(candidates, slices.Repeat([][]*value.Value{pool}, a.padding())...))
}

// matching gives each item another of its candidates.
func (a *array) matching(candidates [][]*value.Value) outcome {
	holder, keys := map[string]int{}, make([][]string, len(candidates))
	for i, list := range candidates {
		for _, v := range list {
			keys[i] = append(keys[i], cmp.Or(a.seen(v), v).Key())
		}
		if !assign(i, keys, holder, map[string]bool{}) {
			return empty(a.everything())
		}
	}
	items := make([]*value.Value, len(candidates))
	for key, i := range holder {
		items[i] = candidates[i][slices.Index(keys[i], key)]
	}
	return a.build(items)
}

// assign finds item i a value, moving others along an augmenting path.
func assign(i int, candidates [][]string, holder map[string]int, tried map[string]bool) bool {
	for _, key := range candidates[i] {
		if tried[key] {
			continue
		}
		tried[key] = true
		other, taken := holder[key]
		if !taken || assign(other, candidates, holder, tried) {
			holder[key] = i
			return true
		}
	}
	return false
}

// everything is what all facts about the array rest on.
func (a *array) everything() deps {
	d := a.existence().or(a.limitWhy)
	for _, x := range a.facts {
		if k := a.table.Node(x.lit).Kind; k == logic.Each || k == logic.AtLeast || k == logic.AtMost || k == logic.Unique {
			d = d.or(x.why)
		}
	}
	return d
}
