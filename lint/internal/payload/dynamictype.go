package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the dynamic type of an interface value, such as the argument of json.Marshal.
//
// A box is the node that converts a value to an interface, and so knows the dynamic type.
// An origin is open if it is a parameter whose caller is not chosen yet.

// A direction says whether a payload is encoded or decoded.
type direction int

const (
	producing direction = iota
	consuming
)

// payloadOf returns a payload with the dynamic type of an interface value, and the origin of that value.
// The origin is a Box if the type is known, and is open if the type depends on a further caller.
func (q query) payloadOf(v trace.Value, d direction) (p codefacts.Payload, origin trace.Value) {
	p.Consumer = d == consuming
	box := q.boxOf(v)
	if !box.Is(lineage.Box) {
		p.Unknown = "the payload's Go type is behind an interface"
		return p, box
	}
	if p.Consumer { // only an encoded map has keys that the code shows
		p.Shape = q.copyBoxShape(&p.Shapes, box)
		return p, box
	}
	var pending trace.Value
	const enclosingMaps = 0
	p.Shape, pending = q.copyWrittenShape(&p.Shapes, box, enclosingMaps)
	if pending.Open {
		return p, pending
	}
	return p, box
}

// boxOf returns the single origin of an interface value. Several origins with one named type count as one.
func (q query) boxOf(v trace.Value) trace.Value {
	all := origins(q.walk, v)
	first := all[0]
	differs := func(origin trace.Value) bool { return !q.hasSameShape(origin, first) }
	isNamedType := typeKeyOf(first) != ""
	if isNamedType && !slices.ContainsFunc(all, differs) {
		return first
	}
	return single(all)
}

// hasSameShape reports whether an origin is a Box with the same type as box.
// Maps never count as the same, because the shape of a map depends on its keys.
func (q query) hasSameShape(origin, box trace.Value) bool {
	if !origin.Is(lineage.Box) {
		return false
	}
	shape := q.shapeOf(origin)
	if shape.Writes == codefacts.Map {
		return false
	}
	return shape.Name == q.shapeOf(box).Name && typeKeyOf(origin) == typeKeyOf(box)
}

// possibleTypes returns a Box for each dynamic type of an interface value that has several origins:
//
//	var event any = Paid{}
//	if refund { event = Refunded{} }
//
// canSplit is false if the value has a single origin, if a type is unknown,
// or if [query.forEachType] has chosen one of the types already.
func (q query) possibleTypes(v trace.Value) (boxes []trace.Ref, canSplit bool) {
	box := q.boxOf(v)
	hasSingleOrigin := box.Open || box.Is(lineage.Box)
	isNarrowed := isNode(q.walk.Only)
	if !isNode(v.Ref) || hasSingleOrigin || isNarrowed {
		return nil, false
	}
	for _, origin := range origins(q.wholeProgram(), v) {
		if !origin.Is(lineage.Box) {
			return nil, false
		}
		if !slices.ContainsFunc(boxes, origin.Type.SameNode) {
			boxes = append(boxes, origin.Type)
		}
	}
	return boxes, true
}
