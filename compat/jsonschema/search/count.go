package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// A count bounds the number of members in a region.
type count struct {
	fact
	region *logic.Region
	n      int
	least  bool
}

// maxFill bounds the members or items that are chosen one by one for a count.
const maxFill = 300

// lastName comes after all names that are mentioned: once fresh names are
// being added, mentioned ones have had their turn.
const lastName = "\U0010ffff\U0010ffff"

// fill adds members until every count is met, in ascending order after the
// last one added for the same count, and builds the object.
func (o *object) fill(filling *count, last string) outcome {
	if !o.spend(1) {
		return o.exhausted()
	}
	var short *count
	missing := 0
	for i := range o.counts {
		switch c := &o.counts[i]; {
		case !c.least:
			if n, why := o.counted(c); n > c.n {
				return empty(why)
			}
		case short == nil:
			if n, _ := o.counted(c); n < c.n {
				short, missing = c, c.n-n
			}
		}
	}
	if short == nil {
		return o.build()
	}
	for _, c := range o.counts {
		if !c.least && c.n < short.n && c.includes(short) {
			return empty(c.why.or(short.why).or(o.why))
		}
	}
	if short != filling {
		last = ""
	}
	return o.supply(short, missing, last)
}

// counted returns the number of members that count, and what that rests on. A
// name in doubt is taken as suits the count: the object is judged later.
func (o *object) counted(c *count) (n int, why deps) {
	o.work += len(o.members)
	why = c.why.or(o.why)
	for _, m := range o.members {
		if in := c.region.Has(m.name); in == logic.Yes || in == logic.Unknown && c.least {
			n++
			why = why.or(m.why)
		}
	}
	return n, why
}

// includes reports whether all members that count for another count plainly do for c.
func (c count) includes(other *count) bool { return c.region == other.region || c.region.Everything() }

// indifferent reports whether any member that counts is as good as any other:
// none is one too many, or all other counts see them alike.
func (o *object) indifferent(short *count) bool {
	return !slices.ContainsFunc(o.counts, func(c count) bool { return !c.least }) ||
		!slices.ContainsFunc(o.counts, func(c count) bool { return !c.includes(short) })
}

// supply adds a member that a count is short of, and goes on to fill. Where it
// does not matter which, no choice is taken back, and fresh names come at once.
func (o *object) supply(short *count, missing int, last string) outcome {
	greedy := o.indifferent(short)
	if !greedy && missing > maxFill {
		return large(short.lit)
	}
	o.findMentioned()
	t := tally{core: short.why.or(o.why)}
	for _, name := range o.mentioned {
		if name <= last && last != "" || o.has(name) || short.region.Has(name) == logic.No {
			continue
		}
		fits := false
		out := o.with(name, short.why, nil, func() outcome {
			fits = true
			return o.fill(short, name)
		})
		if t.add(out) || greedy && fits && (out.status == Empty || out.doubt.Kind == Large) {
			return t.outcome()
		}
	}
	fresh := &freshName{region: short.region, fact: short.fact, then: func() outcome { return o.fill(short, lastName) }}
	if greedy {
		fresh.more = missing - 1
	}
	t.add(o.fresh(fresh))
	return t.outcome()
}
