package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/pattern"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// text looks for a string.
func (f *frame) text() outcome {
	facts := f.relevant(func(k logic.Kind) bool {
		return k == logic.MinLength || k == logic.MaxLength || k == logic.Matches || k == logic.Enum || k == logic.Format
	})
	s, answer := f.findText(facts)
	switch answer {
	case pattern.Found, pattern.TooLong:
		if answer == pattern.TooLong || !f.affords(len(s)) {
			return large(f.longest(facts))
		}
		return found(value.String(s))
	case pattern.OverBudget:
		if f.ended != nil {
			return f.exhausted()
		}
		return doubtful(f.patternIn(facts))
	}
	return empty(f.shrink(facts, func(part []fact) bool {
		_, answer := f.findText(part)
		return answer == pattern.Empty
	}))
}

// longest returns the fact that asks for the longest string.
func (f *frame) longest(facts []fact) (l logic.Lit) {
	for _, x := range facts {
		n := f.table.Node(x.lit)
		if (n.Kind == logic.MinLength) != x.lit.Negative() && n.N > f.table.Node(l).N {
			l = x.lit
		}
	}
	return l
}

func (f *frame) patternIn(facts []fact) Doubt {
	for _, x := range facts {
		if f.table.Node(x.lit).Kind == logic.Matches {
			return Doubt{Kind: Pattern, Atom: x.lit}
		}
	}
	return Doubt{Kind: Large}
}

// narrow applies a bound on the length; a negated minimum is a maximum, and the reverse.
func narrow(q *pattern.Query, n *logic.Node, negative bool) {
	if (n.Kind == logic.MinLength) != negative {
		least := n.N
		if negative {
			least++
		}
		q.MinLen = max(q.MinLen, least)
		return
	}
	most := n.N
	if negative {
		most--
	}
	if q.MaxLen < 0 || most < q.MaxLen {
		q.MaxLen = most
	}
}

func (f *frame) findText(facts []fact) (string, pattern.Answer) {
	q := pattern.Query{MaxLen: -1}
	var like []*pattern.Pattern
	for _, x := range facts {
		n, negative := f.table.Node(x.lit), x.lit.Negative()
		switch n.Kind {
		case logic.MinLength, logic.MaxLength:
			narrow(&q, n, negative)
		case logic.Matches:
			switch {
			case n.Pattern.Compiled == nil: // left out; the value is judged afterwards
				if !negative && n.Pattern.Like != nil {
					like = append(like, n.Pattern.Like)
				}
			case negative:
				q.None = append(q.None, n.Pattern.Compiled)
			default:
				q.All = append(q.All, n.Pattern.Compiled)
			}
		case logic.Format:
			q.Prefer = append(q.Prefer, logic.Samples(n.Text, !negative)...)
			if !negative {
				like = append(like, f.shape(&q, logic.ShapeOf(n.Text))...)
			}
		case logic.Enum:
			for _, v := range n.Values {
				if v.Kind == jsondoc.String {
					q.Except = append(q.Except, v.Text)
				}
			}
		}
	}
	q.Prefer = slices.DeleteFunc(q.Prefer, func(sample string) bool {
		v := value.String(sample)
		return slices.ContainsFunc(facts, func(x fact) bool { return f.eval(x.lit, v) == logic.No })
	})
	s, answer := f.shortest(q)
	if answer == pattern.Found && len(like) > 0 && !slices.Contains(q.Prefer, s) {
		q.All = append(q.All, like...)
		if likelier, answer := f.shortest(q); answer == pattern.Found {
			s = likelier
		}
	}
	return s, answer
}

// shape applies the bounds of a format, and returns the pattern that it is like.
func (f *frame) shape(q *pattern.Query, s logic.Shape) []*pattern.Pattern {
	if q.MinLen = max(q.MinLen, s.MinLen); s.MaxLen > 0 {
		narrow(q, &logic.Node{Kind: logic.MaxLength, N: s.MaxLen}, false)
	}
	if s.Like == "" {
		return nil
	}
	return []*pattern.Pattern{f.table.Pattern(s.Like).Compiled}
}

func (f *frame) shortest(q pattern.Query) (string, pattern.Answer) {
	steps := f.steps * stringSteps
	before := steps
	q.Steps, q.Ended = &steps, func() bool { return f.ctx.Err() != nil }
	s, answer := pattern.Shortest(q)
	f.spend((before - steps) / stringSteps)
	return s, answer
}
