package protobuf

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// A span is a range of numbers, both ends included.
type span struct{ first, last int64 }

func (s span) String() string {
	if s.first == s.last {
		return fmt.Sprint(s.first)
	}
	return fmt.Sprintf("%d to %d", s.first, s.last)
}

// reservations are the numbers and names that a type keeps out of use.
type reservations struct {
	spans []span
	names protoreflect.Names
}

func messageReservations(m protoreflect.MessageDescriptor) reservations {
	r := reservations{names: m.ReservedNames()}
	for i := range m.ReservedRanges().Len() {
		ends := m.ReservedRanges().Get(i)
		r.spans = append(r.spans, span{int64(ends[0]), int64(ends[1]) - 1})
	}
	r.sort()
	return r
}

func enumReservations(e protoreflect.EnumDescriptor) reservations {
	r := reservations{names: e.ReservedNames()}
	for i := range e.ReservedRanges().Len() {
		ends := e.ReservedRanges().Get(i)
		r.spans = append(r.spans, span{int64(ends[0]), int64(ends[1])})
	}
	r.sort()
	return r
}

func (r reservations) sort() {
	slices.SortFunc(r.spans, func(a, b span) int { return cmp.Compare(a.first, b.first) })
}

// without returns what r reserves and other does not.
func (r reservations) without(other reservations) (spans []span, names []protoreflect.Name) {
	cuts := other.spans
	for _, s := range r.spans {
		for len(cuts) > 0 && cuts[0].last < s.first {
			cuts = cuts[1:] // spans of a type do not overlap, and both lists rise
		}
		for _, cut := range cuts {
			if cut.first > s.last {
				break
			}
			if s.first < cut.first {
				spans = append(spans, span{s.first, cut.first - 1})
			}
			s.first = cut.last + 1
		}
		if s.first <= s.last {
			spans = append(spans, s)
		}
	}
	for i := range r.names.Len() {
		if name := r.names.Get(i); !other.names.Has(name) {
			names = append(names, name)
		}
	}
	return spans, names
}

// reserved finds reservations that were lifted.
func (c *comparer) reserved(old, new protoreflect.Descriptor, was, is reservations) {
	spans, names := was.without(is)
	for _, s := range spans {
		c.liftReserved(old, new, "number "+s.String(), s.String(), wire)
	}
	for _, name := range names {
		c.liftReserved(old, new, fmt.Sprintf("name %q", name), string(name), json)
	}
}

// liftReserved has no event to show: neither version writes the older events
// that the reservation protects.
func (c *comparer) liftReserved(old, new protoreflect.Descriptor, what, key string, breaks levels) {
	is := issue{rule: rules.ReservationRemoved, in: new, was: old, path: path(new), oldPath: path(old), key: key}
	is.message = fmt.Sprintf("the reservation of %s was removed from %s", what, new.Name())
	is.remedy = "keep the reservation: events that are older than it may still be read"
	is.effects = both(breaks|precaution, &evctl.Witness{Error: fmt.Sprintf("events and readers that are older than the reservation use %s with its former meaning", what)})
	c.report(is)
}

// markReuse turns the rename of a field or an enum value into a break of every level, if
// the number was out of use just before it got its present name.
func (c *comparer) markReuse(is *issue, number int32) {
	wasFree := false
	for _, version := range c.between {
		var holder protoreflect.Descriptor
		switch t := version.partnerOf(is.in.Parent()).(type) {
		case protoreflect.MessageDescriptor:
			holder = t.Fields().ByNumber(protoreflect.FieldNumber(number))
		case protoreflect.EnumDescriptor:
			holder = t.Values().ByNumber(protoreflect.EnumNumber(number))
		}
		if holder != nil && holder.Name() != is.in.Name() {
			break
		}
		wasFree = holder == nil
	}
	if !wasFree || is.was.Name() == is.in.Name() {
		return
	}
	is.message = fmt.Sprintf("%q reuses number %d of the removed %q", is.in.Name(), number, is.was.Name())
	is.remedy = fmt.Sprintf("give %s a number that was never used, and add `reserved %d;` to %s", is.in.Name(), number, is.in.Parent().Name())
	for dir, e := range is.effects {
		is.effects[dir] = effect{e.breaks | wire | precaution, e.witness}
	}
}
