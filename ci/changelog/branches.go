package changelog

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/reasons"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text"
)

// branches compares those of a union, or the parts of an allOf, whatever their order.
func (w *walk) branches(at place, was, is statement) {
	if was.keyword != is.keyword {
		renamed := is
		renamed.keyword = was.keyword
		w.note(at, was.keyword+of(at.name)+" became "+is.keyword, was, is).trials = []trial{{of: w.new, at: is, with: renamed}}
	}
	w.spend(was.End - was.Start + is.End - is.Start)
	m := matching{was: was.items(), is: is.items()}
	m.by(statement.meaning, false)
	m.by(topic, true)
	w.byLikeness(&m)
	for _, p := range m.pairs {
		inside := at
		if isUnion(is.keyword) && !nullable(is) {
			inside = at.under("branch " + topic(p.is))
		}
		w.schemas(inside, p.was.element, p.is.element)
	}
	for _, p := range m.left() {
		w.branch(at, p)
	}
}

// branch lists one that came or went.
func (w *walk) branch(at place, p pair) {
	s, what := cmp.Or(p.is, p.was), "branch"
	if !isUnion(s.keyword) {
		what = "constraint"
	}
	w.add(at, fmt.Sprintf("%s%s %s: %s", what, of(at.name), kindOf(p.was, p.is), topic(s)), p.was, p.is)
}

// topic says what a branch is about.
func topic(s statement) string {
	if condition := s.Get("if"); condition != nil {
		return "if " + about(s.part(condition))
	}
	return about(s)
}

func about(s statement) string {
	summary := reasons.About(s.Node)
	if summary == reasons.Other {
		return brief(s.shown())
	}
	return text.Clip(summary, maxBrief)
}

// nullable reports whether a union has one branch beside null.
func nullable(union statement) bool {
	return len(union.Items) == 2 && (union.Items[0].TextOf("type") == "null" || union.Items[1].TextOf("type") == "null")
}

// A pair is a statement before and after; one may be absent.
type pair struct{ was, is statement }

// A matching is the items of two lists that belong together, and those left.
type matching struct {
	pairs   []pair
	was, is []statement
}

// by pairs the items of one name, in their order; if unique, only where there is no choice.
func (m *matching) by(name func(statement) string, unique bool) {
	names, count, waiting := make([]string, len(m.was)), map[string]int{}, map[string][]statement{}
	for i, s := range m.was {
		names[i] = name(s)
		count[names[i]]++
	}
	for _, s := range m.is {
		n := name(s)
		waiting[n] = append(waiting[n], s)
	}
	var found []pair
	for i, n := range names {
		if list := waiting[n]; len(list) > 0 && (!unique || len(list) == 1 && count[n] == 1) {
			found, waiting[n] = append(found, pair{m.was[i], list[0]}), list[1:]
		}
	}
	m.take(found)
}

// take accepts the pairs, but those with an item that an earlier one has.
func (m *matching) take(pairs []pair) {
	taken := map[*jsondoc.Node]bool{}
	for _, p := range pairs {
		if !taken[p.was.Node] && !taken[p.is.Node] {
			m.pairs, taken[p.was.Node], taken[p.is.Node] = append(m.pairs, p), true, true
		}
	}
	paired := func(s statement) bool { return taken[s.Node] }
	m.was, m.is = slices.DeleteFunc(m.was, paired), slices.DeleteFunc(m.is, paired)
}

// left lists what went, then what came.
func (m *matching) left() (list []pair) {
	for _, s := range m.was {
		list = append(list, pair{was: s})
	}
	for _, s := range m.is {
		list = append(list, pair{is: s})
	}
	return list
}

// maxWeighed bounds the pairs of branches whose likeness is asked for.
const maxWeighed = 10_000

// nameless reports whether a branch has nothing by which its author would know it from another.
func nameless(s statement) bool {
	return cmp.Or(s.Get("$ref"), s.Get("if"), s.Get("const")) == nil && reasons.Tag(s.Node) == ""
}

// byLikeness pairs branches that have their topic in common, or half of their
// traits, or any if they are nameless; the most alike first.
func (w *walk) byLikeness(m *matching) {
	if n := len(m.was) * len(m.is); n == 0 || n > maxWeighed {
		return
	}
	after, topics := make([]traits, len(m.is)), make([]string, len(m.is))
	for i, s := range m.is {
		after[i], topics[i] = w.traits(w.new, statementsOf(s.element)), topic(s)
	}
	var found []pair
	likeness := map[pair]float64{}
	for _, was := range m.was {
		before, name := w.traits(w.old, statementsOf(was.element)), topic(was)
		for i, is := range m.is {
			if p, l := (pair{was, is}), before.likeness(after[i]); l >= 0.5 || name == topics[i] || l > 0 && nameless(was) && nameless(is) {
				found, likeness[p] = append(found, p), l
			}
		}
	}
	slices.SortStableFunc(found, func(a, b pair) int { return cmp.Compare(likeness[b], likeness[a]) })
	m.take(found)
}

// traits are what a schema asserts: the names in it, and each statement whole.
type traits map[trait]bool

type trait struct {
	key
	meaning string
}

// traits follows one reference.
func (w *walk) traits(v *version, of statements) traits {
	lists, t := []statements{of}, traits{}
	if target := v.target(of[whole("$ref")].holder); target.Node != nil {
		lists = append(lists, statementsOf(target))
	}
	for _, list := range lists {
		for k, s := range list {
			if !asserts(k.keyword) || !k.entry && s.hasEntries() || !w.spend(statementWork+s.End-s.Start) {
				continue
			}
			if t[trait{k, s.meaning()}] = true; k.keyword == "properties" || s.Kind >= jsondoc.Array {
				t[trait{key: k}] = true
			}
		}
	}
	return t
}

// likeness is the Jaccard index, from 0 to 1.
func (t traits) likeness(other traits) float64 {
	common := 0
	for one := range t {
		if other[one] {
			common++
		}
	}
	return float64(common) / float64(max(1, len(t)+len(other)-common))
}
