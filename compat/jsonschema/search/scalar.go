package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/decimal"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// number looks for a number in the intersection of bounds and multiples.
func (f *frame) number() outcome {
	facts := f.relevant(func(k logic.Kind) bool {
		return k == logic.Minimum || k == logic.Maximum || k == logic.MultipleOf || k == logic.Enum
	})
	d, answer := f.findNumber(facts)
	switch answer {
	case decimal.Found:
		return found(value.Number(d))
	case decimal.OverBudget:
		return f.tooLarge(facts)
	}
	return empty(f.shrink(facts, func(part []fact) bool {
		_, answer := f.findNumber(part)
		return answer == decimal.Empty
	}))
}

// relevant lists the facts of the given kinds.
func (f *frame) relevant(wanted func(logic.Kind) bool) []fact {
	var list []fact
	for _, x := range f.facts {
		if wanted(f.table.Node(x.lit).Kind) {
			list = append(list, x)
		}
	}
	return list
}

func (f *frame) tooLarge(facts []fact) outcome {
	if f.ended != nil {
		return f.exhausted()
	}
	d := Doubt{Kind: Large}
	if len(facts) > 0 {
		d.Atom = facts[0].lit
	}
	return doubtful(d)
}

// maxShrink bounds the facts that are left out one by one to sharpen a core.
const maxShrink = 12

// shrink returns what a smallest part of the facts that is still empty rests
// on, and the type.
func (f *frame) shrink(facts []fact, stillEmpty func([]fact) bool) deps {
	if len(facts) <= maxShrink {
		for i := 0; i < len(facts); {
			rest := slices.Delete(slices.Clone(facts), i, i+1)
			if stillEmpty(rest) {
				facts = rest
			} else {
				i++
			}
		}
	}
	core := f.whyNot(logic.All &^ f.types)
	for _, x := range facts {
		core = core.or(x.why)
	}
	return core
}

func (f *frame) findNumber(facts []fact) (decimal.Decimal, decimal.Answer) {
	r := decimal.Range{Integer: decimal.MustNot}
	if f.types == logic.Integer {
		r.Integer = decimal.Must
	}
	for _, x := range facts {
		n, negative := f.table.Node(x.lit), x.lit.Negative()
		switch n.Kind {
		case logic.Minimum, logic.Maximum:
			bound := decimal.Bound{Value: n.Number, Open: n.Open != negative}
			if (n.Kind == logic.Minimum) != negative {
				r.Min = tighter(r.Min, bound, 1)
			} else {
				r.Max = tighter(r.Max, bound, -1)
			}
		case logic.MultipleOf:
			if negative {
				r.NotMultipleOf = append(r.NotMultipleOf, n.Number)
			} else {
				r.MultipleOf = append(r.MultipleOf, n.Number)
			}
		case logic.Enum: // a positive one is decided before
			for _, v := range n.Values {
				if v.Kind == jsondoc.Number {
					r.Except = append(r.Except, v.Number)
				}
			}
		}
	}
	steps := f.steps
	before := steps
	d, answer := r.Find(&steps)
	f.spend((before - steps) / stringSteps)
	return d, answer
}

// tighter returns the bound that leaves less; sign is 1 for lower bounds.
func tighter(old *decimal.Bound, b decimal.Bound, sign int) *decimal.Bound {
	if old == nil {
		return &b
	}
	c := sign * b.Value.Cmp(old.Value)
	if c > 0 || c == 0 && b.Open {
		return &b
	}
	return old
}
