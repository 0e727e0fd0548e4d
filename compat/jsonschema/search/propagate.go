package search

import (
	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// propagate asserts what clauses leave no choice about, until nothing new
// follows or the search ends. On a conflict it returns its core and false.
func (f *frame) propagate() (deps, bool) {
	for i, quiet := 0, 0; quiet < len(f.clauses); i, quiet = (i+1)%len(f.clauses), quiet+1 {
		if i == 0 && !f.spend(0) {
			break
		}
		c, before := &f.clauses[i], len(f.facts)
		if c.satisfied != 0 {
			continue
		}
		var core deps
		ok := true
		if c.rule == some {
			core, ok = f.propagateSome(c)
		} else {
			core, ok = f.propagateOne(c)
		}
		if !ok {
			return core, false
		}
		if len(f.facts) != before { // each clause has to be looked at again, this one too
			quiet = -1
		}
	}
	return deps{}, true
}

func (f *frame) propagateSome(c *clause) (deps, bool) {
	why := c.why
	open, last := 0, logic.False
	for i := range c.lits {
		l := c.lit(i)
		switch truth, because := f.value(l, 0); truth {
		case logic.Yes:
			c.satisfied = f.clock
			return deps{}, true
		case logic.No:
			why = why.or(because)
		default:
			open++
			last = l
		}
	}
	c.open, c.holds = open, 0
	switch open {
	case 0:
		return why, false
	case 1:
		return f.assert(last, why)
	}
	return deps{}, true
}

// propagateOne serves OneOf and its negation: with one literal true, OneOf
// makes all others false; with none open, the count decides.
func (f *frame) propagateOne(c *clause) (deps, bool) {
	var yes, no deps
	trues, open, last := 0, 0, logic.False
	for i := range c.lits {
		switch truth, because := f.value(c.lit(i), 0); truth {
		case logic.Yes:
			trues++
			yes = yes.or(because)
		case logic.No:
			no = no.or(because)
		default:
			open++
			last = c.lit(i)
		}
	}
	c.open, c.holds = open, trues
	why := c.why
	switch {
	case c.rule == exactly && trues > 1:
		return why.or(yes), false
	case c.rule == notOne && trues > 1:
		c.satisfied = f.clock
		return deps{}, true
	case c.rule == exactly && trues == 1 && open > 0:
		return f.refuteOthers(c, why.or(yes))
	case open > 1:
		return deps{}, true
	case open == 1: // OneOf needs it if none is true; its negation needs it if one is
		holds := (c.rule == exactly) == (trues == 0)
		return f.assert(last.With(!holds), why.or(yes).or(no))
	case (c.rule == exactly) == (trues == 1):
		c.satisfied = f.clock
		return deps{}, true
	}
	return why.or(yes).or(no), false
}

func (f *frame) refuteOthers(c *clause, why deps) (deps, bool) {
	for i := range c.lits {
		if truth, _ := f.value(c.lit(i), 0); truth == logic.Unknown {
			if core, ok := f.assert(c.lit(i).Not(), why); !ok {
				return core, false
			}
		}
	}
	return deps{}, true
}

// Bounds on how far value looks into conjunctions.
const (
	maxLook  = 3     // conjunctions in conjunctions
	maxLooks = 1_000 // literals that one clause's literal is looked up by
)

// value tells whether the facts already decide a literal, and which.
func (f *frame) value(l logic.Lit, depth int) (logic.Truth, deps) {
	if depth == 0 {
		f.looks = 0
	}
	truth, why := f.nodeValue(l, depth)
	if l.Negative() {
		truth = truth.Not()
	}
	return truth, why
}

// nodeValue judges the literal's node.
func (f *frame) nodeValue(l logic.Lit, depth int) (logic.Truth, deps) {
	f.work++
	f.looks++
	if i, ok := f.index.get(l.Node()); ok {
		return logic.TruthOf(!f.facts[i].lit.Negative()), f.facts[i].why
	}
	n := f.table.Node(l)
	if n.OfOneMember() {
		if why, ok := f.recorded(l.With(l.Negative()), n.Region); ok {
			return logic.Yes, why
		}
	}
	switch n.Kind {
	case logic.Constant, logic.Mention:
		return logic.Yes, deps{}
	case logic.And:
		return f.andValue(n, depth)
	case logic.Typed:
		return f.typeValue(n.Of)
	case logic.Enum:
		if truth, why := f.typeValue(typesOf(n.Values)); truth == logic.No {
			return truth, why
		}
		return logic.Unknown, deps{}
	case logic.OneOf, logic.Opaque:
		return logic.Unknown, deps{}
	}
	if f.types&n.Of == 0 {
		return logic.Yes, f.whyNot(n.Of)
	}
	if f.types == logic.Object {
		return f.memberValue(n)
	}
	return logic.Unknown, deps{}
}

func (f *frame) andValue(n *logic.Node, depth int) (logic.Truth, deps) {
	if depth >= maxLook {
		return logic.Unknown, deps{}
	}
	truth, why := logic.Yes, deps{}
	for _, arg := range n.Args {
		t, because := f.value(arg, depth+1)
		if t == logic.No {
			return t, because
		}
		truth, why = min(truth, t), why.or(because)
		if f.looks > maxLooks {
			return logic.Unknown, deps{}
		}
	}
	return truth, why
}

func (f *frame) typeValue(of logic.Types) (logic.Truth, deps) {
	switch {
	case f.types&of == 0:
		return logic.No, f.whyNot(of)
	case f.types&^of == 0:
		return logic.Yes, f.whyNot(logic.All &^ of)
	}
	return logic.Unknown, deps{}
}

// memberValue judges what an object's facts say of one named member: it is
// forbidden, absent, or its allowed values are known.
func (f *frame) memberValue(n *logic.Node) (logic.Truth, deps) {
	if n.Kind != logic.Every && n.Kind != logic.Required {
		return logic.Unknown, deps{}
	}
	if _, single := n.Region.Single(); !single {
		return f.listValue(n)
	}
	if why, ok := f.forbidden(n.Region); ok { // then it is not required, and all its values are as wanted
		return logic.TruthOf(n.Kind == logic.Every), why.or(f.whyNot(logic.All &^ logic.Object))
	}
	if n.Kind == logic.Required {
		return logic.Unknown, deps{}
	}
	if why, absent := f.absent(n.Region); absent {
		return logic.Yes, why
	}
	return f.discriminate(n.Region, n.Args[0])
}

func (f *frame) required(name *logic.Region) (fact, bool) {
	i, ok := f.index.get(name.Required().Node())
	if !ok || name.Required() == logic.True {
		return fact{}, false
	}
	return f.facts[i], true
}

func (f *frame) absent(name *logic.Region) (deps, bool) {
	x, ok := f.required(name)
	return x.why, ok && x.lit.Negative()
}
