package search

import (
	"math"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// A frame is one state under way: what is asserted of its value, and why.
type frame struct {
	*Search
	roots   []logic.Lit
	facts   []fact
	records []record
	index   index   // by node
	named   index   // by the region of one name, the latest fact about members in it
	prior   []int32 // for each fact the one before it about such members, or -1
	closed  []int32 // facts that forbid the members of several names
	demands []int32 // facts that demand a member and leave its name open
	types   logic.Types
	gone    [7]deps // why the value is not of the type
	clauses []clause
	queue   []fact
	clock   int // counts marks
	looks   int // that the present call of value has taken
	tried   int // strings, on formats
	low     int
	object  object // see newObject
}

// A fact is a literal that holds, and what it rests on.
type fact struct {
	lit logic.Lit
	why deps
}

// A clause is a fact that leaves a choice.
type clause struct {
	of          logic.Lit // the fact; True if the clause follows from others, and needs no choice
	rule        choice
	lits        []logic.Lit
	flip        bool // the literals are to be negated
	why         deps
	open, holds int // literals, when propagate looked last
	related     int // the clock when relate saw to it; 0: it has not
	satisfied   int // the clock when it was seen to hold; 0: open
}

type choice uint8

const (
	some    choice = iota // at least one literal holds
	exactly               // exactly one does
	notOne                // none or several do
)

func (c *clause) lit(i int) logic.Lit { return c.lits[i].With(c.flip) }

// An outcome is the answer of a part of the search. Its core, in terms of roots
// and decisions, is what it rests on: if Empty, that there is no value; if
// Unknown, that no value can be confirmed, though some value would do if all
// that is in doubt held.
type outcome struct {
	status Status
	value  *value.Value
	core   deps
	doubt  Doubt
}

func empty(core deps) outcome       { return outcome{status: Empty, core: core} }
func doubtful(d Doubt) outcome      { return outcome{status: Unknown, doubt: d, core: all} }
func large(by logic.Lit) outcome    { return doubtful(Doubt{Kind: Large, Atom: by}) }
func found(v *value.Value) outcome  { return outcome{status: Found, value: v} }
func (f *frame) exhausted() outcome { return doubtful(*f.ended) }
func (f *frame) decision(l int) int { return len(f.roots) + l }
func (f *frame) whyNot(t logic.Types) (d deps) { // why the value has none of the types
	for one := range t.Each {
		d = d.or(f.gone[one.Index()])
	}
	return d
}

func (s *Search) frame(roots []logic.Lit) *frame {
	if len(s.frames) == 0 {
		s.frames = append(s.frames, &frame{Search: s})
	}
	f := s.frames[len(s.frames)-1]
	s.frames = s.frames[:len(s.frames)-1]
	f.index.clear()
	f.named.clear()
	f.facts, f.records, f.prior, f.closed, f.clauses = f.facts[:0], f.records[:0], f.prior[:0], f.closed[:0], f.clauses[:0]
	f.roots, f.demands, f.types, f.gone = roots, f.demands[:0], logic.All, [7]deps{}
	f.clock, f.tried, f.low = 1, 0, math.MaxInt
	return f
}

// run asserts the roots and decides.
func (f *frame) run() outcome {
	if !f.spend(0) {
		return f.exhausted()
	}
	for i, l := range f.roots {
		if core, ok := f.assert(l, dep(i)); !ok {
			return empty(core)
		}
	}
	for i := range f.clauses {
		f.cancel(&f.clauses[i])
	}
	out := f.decide(0)
	if out.status == Empty && f.ended != nil { // of one alternative, perhaps: the others were not tried
		return f.exhausted()
	}
	return out
}

// rootsIn turns a core into the roots it names.
func (f *frame) rootsIn(core deps) []logic.Lit {
	var lits []logic.Lit
	for i, l := range f.roots {
		if core.has(i) {
			lits = append(lits, l)
		}
	}
	return lits
}

// assert adds a literal with all that follows from it directly. If it
// contradicts the facts, it returns what the conflict rests on and false.
func (f *frame) assert(l logic.Lit, why deps) (deps, bool) {
	f.queue = append(f.queue[:0], fact{l, why})
	for len(f.queue) > 0 {
		next := f.queue[len(f.queue)-1]
		f.queue = f.queue[:len(f.queue)-1]
		if core, ok := f.add(next); !ok {
			return core, false
		}
	}
	return deps{}, true
}

func (f *frame) add(x fact) (deps, bool) {
	f.work++
	id := x.lit.Node()
	if i, ok := f.index.get(id); ok {
		if old := f.facts[i]; old.lit != x.lit {
			return old.why.or(x.why), false
		}
		return deps{}, true
	}
	n := f.table.Node(x.lit)
	at := int32(len(f.facts))
	f.facts, f.prior = append(f.facts, x), append(f.prior, -1)
	f.index.put(id, at)
	negative := x.lit.Negative()
	switch n.Kind {
	case logic.Constant, logic.Mention:
		return x.why, !negative
	case logic.And:
		if negative {
			f.clauses = append(f.clauses, clause{of: x.lit, rule: some, lits: n.Args, flip: true, why: x.why})
			return deps{}, true
		}
		for _, arg := range f.spellOut(x, n) {
			f.queue = append(f.queue, fact{arg, x.why})
		}
		return deps{}, true
	case logic.OneOf:
		rule := exactly
		if negative {
			rule = notOne
		}
		f.clauses = append(f.clauses, clause{of: x.lit, rule: rule, lits: n.Args, why: x.why})
		return deps{}, true
	case logic.Typed:
		return f.restrict(f.table.TypesOf(x.lit), x.why)
	case logic.Enum:
		if negative {
			return deps{}, true
		}
		return f.restrict(typesOf(n.Values), x.why)
	case logic.Opaque:
		return deps{}, true
	case logic.Every:
		f.note(n, at, negative)
	}
	if negative {
		return f.restrict(n.Of, x.why)
	}
	return deps{}, true
}

// note files what a fact says of members, for lookups by name.
func (f *frame) note(n *logic.Node, at int32, negative bool) {
	switch single := n.OfOneMember(); {
	case negative && single:
	case negative:
		f.demands = append(f.demands, at)
	case single:
		f.prior[at] = f.named.put(int32(n.Region.ID), at)
	case n.Args[0] == logic.False:
		f.closed = append(f.closed, at)
	}
}

func typesOf(values []*value.Value) (of logic.Types) {
	for _, v := range values {
		of |= logic.TypeOf(v)
	}
	return of
}

// restrict leaves only the types in of.
func (f *frame) restrict(of logic.Types, why deps) (deps, bool) {
	for t := range (f.types &^ of).Each {
		f.gone[t.Index()] = why
	}
	f.types &= of
	if f.types == 0 {
		return f.whyNot(logic.All), false
	}
	return deps{}, true
}

// A mark is a point to go back to.
type mark struct {
	facts, records, clauses, closed, demands int
	clock                                    int
	types                                    logic.Types
	gone                                     [7]deps
}

func (f *frame) mark() mark {
	f.clock++
	return mark{len(f.facts), len(f.records), len(f.clauses), len(f.closed), len(f.demands), f.clock, f.types, f.gone}
}

func (f *frame) undo(m mark) {
	for i := len(f.facts) - 1; i >= m.facts; i-- {
		l := f.facts[i].lit
		f.index.drop(l.Node())
		if n := f.table.Node(l); n.OfOneMember() && !l.Negative() {
			f.forget(int32(n.Region.ID), f.prior[i])
		}
	}
	f.prior, f.records, f.demands = f.prior[:m.facts], f.records[:m.records], f.demands[:m.demands]
	f.facts, f.clauses, f.closed = f.facts[:m.facts], f.clauses[:m.clauses], f.closed[:m.closed]
	for i := range f.clauses {
		c := &f.clauses[i]
		if c.satisfied >= m.clock {
			c.satisfied = 0
		}
		if c.related >= m.clock {
			c.related = 0
		}
	}
	f.types, f.gone = m.types, m.gone
}

// forget goes back to the prior fact about members in a region.
func (f *frame) forget(region, prior int32) {
	if prior >= 0 {
		f.named.put(region, prior)
	} else {
		f.named.drop(region)
	}
}
