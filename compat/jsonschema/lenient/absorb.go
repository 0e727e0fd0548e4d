package lenient

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// absorbed returns a location without the choices between saying nothing and
// saying again what it says anyway. A property that is declared beside a union
// and once more in a branch leads to one, and in a schema that refers to itself
// to one more at each level, without end.
func (l *Lens) absorbed(at logic.Lit) logic.Lit {
	all := l.conjuncts(at)
	if !slices.ContainsFunc(all, l.optional) {
		return at
	}
	l.spend(len(all))
	said, offered := map[logic.Lit]bool{}, map[logic.Lit]bool{logic.True: true, logic.False: true}
	for _, c := range all {
		if !l.optional(c) {
			said[c] = true
			for _, branch := range l.conjuncts(c.Not()) {
				offered[branch.Not()] = true
			}
		}
	}
	isNew := func(negated logic.Lit) bool {
		return !offered[negated.Not()] && slices.ContainsFunc(l.conjuncts(negated.Not()), func(c logic.Lit) bool { return !said[c] })
	}
	return l.table.All(slices.DeleteFunc(slices.Clone(all), func(c logic.Lit) bool {
		return l.optional(c) && !slices.ContainsFunc(l.conjuncts(c.Not()), isNew)
	})...)
}

// optional reports whether a literal is a choice of which one branch says nothing.
func (l *Lens) optional(c logic.Lit) bool {
	n := l.table.Node(c)
	return c.Negative() && n.Kind == logic.And && n.Args[0] == logic.False // which is sorted first
}

// conjuncts returns the arguments of a conjunction, or the literal alone.
func (l *Lens) conjuncts(c logic.Lit) []logic.Lit {
	if n := l.table.Node(c); n.Kind == logic.And && !c.Negative() {
		return n.Args
	}
	return []logic.Lit{c}
}
