package search

import (
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

func (f *frame) smallestEnum() (fact, bool) {
	best, size := fact{}, 0
	for _, x := range f.facts {
		if n := f.table.Node(x.lit); n.Kind == logic.Enum && !x.lit.Negative() && (size == 0 || len(n.Values) < size) {
			best, size = x, len(n.Values)
		}
	}
	return best, size > 0
}

// finite tries the values of an enumeration on the roots: nothing else can
// satisfy them.
func (f *frame) finite(enum fact) outcome {
	t, excluded := tally{core: enum.why}, f.excluded()
	for _, v := range f.table.Node(enum.lit).Values {
		if root, ok := excluded[v.Key()]; ok {
			t.add(empty(dep(root)))
		} else if t.add(f.tryValue(v, t.core)) {
			break
		}
	}
	return t.outcome()
}

// excluded tells the root that rules out just one value, by its key, where roots
// are many: each condition on a tag that was refuted leaves one.
func (f *frame) excluded() map[string]int {
	if len(f.roots) <= maxTags {
		return nil
	}
	roots := make(map[string]int, len(f.roots))
	for i, l := range f.roots {
		if n := f.table.Node(l); n.Kind == logic.Enum && l.Negative() && len(n.Values) == 1 {
			roots[n.Values[0].Key()] = i
		}
	}
	return roots
}

// tryValue blames a root that refuses the value, rather one that is blamed already.
func (f *frame) tryValue(v *value.Value, blamed deps) outcome {
	refuted, unsure := -1, -1
	for i, l := range f.roots {
		if refuted >= 0 && !blamed.has(i) {
			continue
		}
		switch f.eval(l, v) {
		case logic.No:
			refuted = i
		case logic.Unknown:
			unsure = i
		}
	}
	switch {
	case refuted >= 0:
		return empty(dep(refuted))
	case unsure >= 0:
		return outcome{status: Unknown, doubt: f.doubtIn(f.roots[unsure]), core: dep(unsure)}
	}
	return found(v)
}
