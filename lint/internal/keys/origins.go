package keys

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/internal/trace"
)

// origins is the abstract value of the analyses of keys: the alternatives for one value, without duplicates.
// It is empty for a value that is still being evaluated. No method changes its receiver.
type origins []Origin

func only(kind Kind, text string) origins { return origins{{Kind: kind, Text: text}} }

func absent() origins { return only(Absent, "") }

func notVisible() origins { return only(unseen, "") }

// union returns the alternatives for a value that is one of two values.
func (a origins) union(b origins) origins {
	a = slices.Clip(a) // so that append copies, and leaves the receiver's array alone
	for _, o := range b {
		if !slices.ContainsFunc(a, o.duplicates) {
			a = append(a, o)
		}
	}
	return a
}

// mix returns the alternatives for a value that is computed from two values, as in a + b. Each pair of alternatives
// gives the greater of its two kinds. So an alternative is dropped if it is less than all those of the other value.
func (a origins) mix(b origins) origins {
	return a.union(b).atLeast(max(a.least(), b.least()))
}

// orAbsent returns the alternatives, or Absent if there are none.
func (a origins) orAbsent() origins { return a.mix(absent()) }

// least returns the least kind, or Absent.
func (a origins) least() Kind {
	if len(a) == 0 {
		return Absent
	}
	return slices.MinFunc(a, func(x, y Origin) int { return cmp.Compare(x.Kind, y.Kind) }).Kind
}

func (a origins) has(kind Kind) bool {
	return slices.ContainsFunc(a, func(o Origin) bool { return o.Kind == kind })
}

// allBelow reports whether all alternatives are less than a kind.
func (a origins) allBelow(kind Kind) bool {
	return !slices.ContainsFunc(a, func(o Origin) bool { return o.Kind >= kind })
}

// unset reports whether no path is seen to set a key, not even an empty one.
func (a origins) unset() bool { return a.allBelow(Empty) }

// atMostConstant reports whether each path gives a constant, or no known key.
func (a origins) atMostConstant() bool { return a.allBelow(setting) }

// atMostStable reports whether no path gives a generated, doubtful or unknown key.
func (a origins) atMostStable() bool { return a.allBelow(justStored) }

// find returns the first alternative with a kind and a generator.
func (a origins) find(kind Kind, generator trace.Ref) (Origin, bool) {
	for _, o := range a {
		if o.Kind == kind && o.generator == generator {
			return o, true
		}
	}
	return Origin{}, false
}

func (a origins) without(drop func(Origin) bool) origins {
	return slices.DeleteFunc(slices.Clone(a), drop)
}

func (a origins) ofKind(kind Kind) origins {
	return a.without(func(o Origin) bool { return o.Kind != kind })
}

func (a origins) atLeast(kind Kind) origins {
	return a.without(func(o Origin) bool { return o.Kind < kind })
}

// update returns a copy in which a function has changed each alternative.
func (a origins) update(change func(*Origin)) (out origins) {
	for _, o := range a {
		change(&o)
		if !slices.ContainsFunc(out, o.duplicates) {
			out = append(out, o)
		}
	}
	return out
}

// replace puts other alternatives in the place of a kind, if that kind occurs.
func (a origins) replace(kind Kind, by origins) origins {
	if !a.has(kind) {
		return a
	}
	return a.without(func(o Origin) bool { return o.Kind == kind }).union(by)
}

// unseenAsAbsent replaces the kind unseen by Absent: where no key was seen, it assumes that there is none.
func (a origins) unseenAsAbsent() origins { return a.replace(unseen, absent()) }

// markFallbacks marks the new keys among the alternatives of one choice, if another alternative is read from a store:
//
//	key := load(id)
//	if key == "" { key = uuid.NewString() }
func (a origins) markFallbacks() origins {
	var lookups []trace.Ref
	for _, o := range a {
		if o.isRead() {
			lookups = append(lookups, o.readBy)
		}
	}
	if len(lookups) == 0 {
		return a
	}
	return a.update(func(o *Origin) {
		if o.Kind == Fresh || o.Kind == justStored {
			o.fallback = true
			o.lookups = slices.Concat(o.lookups, lookups)
		}
	})
}
