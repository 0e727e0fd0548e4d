package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// An object is the search for an object that satisfies atoms. Some demand a
// certain member, some demand a member somewhere in a region, some count; all
// others say what members must be like, should they exist.
type object struct {
	*frame
	why     deps   // why the value is an object
	every   []fact // what members of several names must satisfy; frame.saidOfName lists the others
	names   []fact // what names in a region must satisfy
	counts  []count
	choices []fact    // demands that leave the member's name open
	fixed   []*member // demanded by name
	members []*member // placed so far

	seen      bool     // the facts have been looked through for what follows
	mentioned []string // names and patterns by which atoms tell members apart
	patterns  []*logic.Pattern
}

// A member is one that the object will have.
type member struct {
	name    string
	region  *logic.Region // of the name
	why     deps          // why it exists
	demands []sourced     // beyond what every member in its regions must satisfy
	value   *value.Value
}

// newObject takes the room of the frame's last one, which is done with.
func newObject(f *frame) *object {
	o := &f.object
	*o = object{frame: f, why: f.whyNot(logic.All &^ logic.Object), every: o.every[:0], choices: o.choices[:0], fixed: o.fixed[:0]}
	f.demanded.clear()
	o.work += len(f.facts)
	for i := range f.facts {
		if x := &f.facts[i]; x.lit.Negative() || !f.table.Node(x.lit).OfOneMember() {
			o.take(*x, f.table.Node(x.lit))
		}
	}
	return o
}

func (o *object) take(x fact, n *logic.Node) {
	negative := x.lit.Negative()
	switch n.Kind {
	case logic.Required:
		if !negative {
			o.demand(n.Region, x.why)
		}
	case logic.Every:
		switch single := n.OfOneMember(); {
		case negative && single:
			m := o.demand(n.Region, x.why)
			m.demands = append(m.demands, sourced{n.Args[0].Not(), x.why})
		case negative:
			o.choices = append(o.choices, x)
		case !single:
			o.every = append(o.every, x)
		}
	case logic.Names:
		if negative {
			o.choices = append(o.choices, x)
		} else {
			o.names = append(o.names, x)
		}
	case logic.MinProps, logic.MaxProps:
		c := count{region: n.Region, n: n.N, least: (n.Kind == logic.MinProps) != negative, fact: x}
		if negative && c.least {
			c.n++
		} else if negative {
			c.n--
		}
		o.counts = append(o.counts, c)
	}
}

func (o *object) demand(name *logic.Region, why deps) *member {
	if i, ok := o.demanded.get(int32(name.ID)); ok {
		return o.fixed[i]
	}
	o.demanded.put(int32(name.ID), int32(len(o.fixed)))
	o.fixed = slices.Grow(o.fixed, 1)[:len(o.fixed)+1]
	last := &o.fixed[len(o.fixed)-1]
	if *last == nil {
		*last = &member{}
	}
	**last = member{name: name.Names[0], region: name, why: why, demands: (*last).demands[:0]}
	return *last
}

func (o *object) solve() outcome {
	var doubt *outcome
	for _, m := range o.fixed {
		switch out := o.fit(m); out.status {
		case Empty:
			return out
		case Unknown:
			doubt = new(out)
		}
	}
	if doubt != nil {
		return *doubt
	}
	o.members = o.fixed
	return o.choose(0)
}

// fit finds a value for the member. Its value comes first, then whether the
// name is allowed at all: a core that blames the value says more.
func (o *object) fit(m *member) outcome {
	state := o.state(make([]sourced, 0, 8), m)
	demanded := len(state)
	state = append(state, m.demands...)
	out := o.inner(state)
	switch out.status {
	case Empty:
		out.core = out.core.or(o.why)
		for _, d := range state[demanded:] {
			if out.core.covers(d.why) { // and so why the member exists
				return out
			}
		}
		out.core = out.core.or(m.why)
		return out
	case Unknown:
		out.core = out.core.or(o.why).or(m.why)
		return out
	}
	if why, ok := o.absent(m.region); ok {
		return empty(why.or(m.why).or(o.why))
	}
	if out := o.legal(m); out.status != Found {
		return out
	}
	m.value = out.value
	return out
}

// state appends what any member of that name must satisfy. A region that may or
// may not hold the name is left out; the object is judged as a whole later.
func (o *object) state(lits []sourced, m *member) []sourced {
	o.work += len(o.every)
	lits = o.saidOfName(lits, m.region)
	for _, x := range o.every {
		n := o.table.Node(x.lit)
		if n.Region.Has(m.name) == logic.Yes {
			lits = append(lits, sourced{n.Args[0], x.why})
		}
	}
	return lits
}

// legal checks the member's name.
func (o *object) legal(m *member) outcome {
	for _, x := range o.names {
		n := o.table.Node(x.lit)
		if n.Region.Has(m.name) == logic.Yes && o.eval(n.Args[0], value.String(m.name)) == logic.No {
			return empty(x.why.or(m.why).or(o.why))
		}
	}
	return outcome{status: Found}
}

// with adds a member, or a demand on the one of that name, and goes on with
// then; afterwards all is as before.
func (o *object) with(name string, why deps, demands []sourced, then func() outcome) outcome {
	for i, old := range o.members {
		if old.name != name {
			continue
		}
		if !slices.ContainsFunc(demands, func(d sourced) bool { return d.lit != logic.True }) {
			return then()
		}
		changed := *old
		changed.demands = append(slices.Clone(old.demands), demands...)
		out := o.fit(&changed)
		if out.status != Found {
			return out
		}
		o.members = slices.Clone(o.members)
		o.members[i] = &changed
		out = then()
		o.members = slices.Clone(o.members)
		o.members[i] = old
		return out
	}
	region := o.table.Name(name)
	if forbidden, ok := o.forbidden(region); ok {
		return empty(forbidden.or(why).or(o.why))
	}
	added := &member{name: name, region: region, why: why, demands: demands}
	out := o.fit(added)
	if out.status != Found {
		return out
	}
	before := o.members
	o.members = append(slices.Clip(before), added)
	out = then()
	o.members = before
	return out
}

// choose finds members for the demands that leave the name open, from the
// i-th on: those placed already, those mentioned, those nobody mentions.
func (o *object) choose(i int) outcome {
	for i < len(o.choices) && o.met(o.choices[i]) {
		i++
	}
	if i == len(o.choices) {
		return o.fill(nil, "")
	}
	if !o.spend(1) {
		return o.exhausted()
	}
	x := o.choices[i]
	n := o.table.Node(x.lit)
	t := tally{core: x.why.or(o.why)}
	next := func() outcome { return o.choose(i + 1) }
	var demands []sourced
	var nameDemands []sourced
	if n.Kind == logic.Every {
		demands = append(o.saidOf(n.Region), sourced{n.Args[0].Not(), x.why})
	} else {
		nameDemands = []sourced{{n.Args[0].Not(), x.why}}
	}
	for name := range o.candidatesIn(n.Region) {
		if n.Region.Has(name) == logic.No || n.Kind == logic.Names && o.eval(n.Args[0], value.String(name)) == logic.Yes {
			continue
		}
		if t.add(o.with(name, x.why, demands, next)) {
			return t.outcome()
		}
	}
	t.add(o.apart(o.choices[i+1:], nameDemands, func(names []sourced) outcome {
		return o.fresh(&freshName{region: n.Region, fact: x, demands: demands, nameDemands: names, then: next})
	}))
	return t.outcome()
}

// met reports whether a demand for any member in a region is met as the object
// stands. Then no other name is tried for it, which would only ask for more.
func (o *object) met(demand fact) bool {
	n := o.table.Node(demand.lit)
	o.work += len(o.members)
	return n.Kind == logic.Every && n.Args[0] == logic.False &&
		slices.ContainsFunc(o.members, func(m *member) bool { return n.Region.Has(m.name) == logic.Yes })
}

// saidOf lists what every member in just this region must satisfy, if it is a
// region that names cannot be told to lie in: one that is demanded there does.
func (o *object) saidOf(r *logic.Region) (lits []sourced) {
	if !slices.ContainsFunc(r.Patterns, func(p *logic.Pattern) bool { return p.Compiled == nil }) {
		return nil
	}
	for _, x := range o.every {
		if n := o.table.Node(x.lit); n.Region == r {
			lits = append(lits, sourced{n.Args[0], x.why})
		}
	}
	return lits
}

func (o *object) has(name string) bool {
	return slices.ContainsFunc(o.members, func(m *member) bool { return m.name == name })
}

func (o *object) build() outcome {
	size := 0
	members := make([]value.Member, len(o.members))
	for i, m := range o.members {
		members[i] = value.Member{Name: m.name, Value: m.value}
		size += len(m.name) + len(m.value.Key())
	}
	if !o.affords(size) {
		return large(logic.True)
	}
	return found(value.Object(members))
}
