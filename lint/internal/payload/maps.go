package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file gives a map with constant keys the shape of a struct:
//
//	json.Marshal(map[string]any{"id": id, "total": total})
//
// A shape describes the JSON form of a type; shapes refer to each other by their index in a list.
// A box is the node that converts a value to an interface, and so knows the dynamic type.
// A pending result is a parameter whose caller must be chosen first; the search then runs again for each caller.

// maxMapNesting bounds the depth to which nested maps are turned into structs.
const maxMapNesting = 6

// copyWrittenShape appends the shape that an encoder writes for a Box to a list, and returns its index there.
// For a map with constant keys, that shape is a struct with a field for each key.
func (q query) copyWrittenShape(to *[]codefacts.Shape, box trace.Value, depth int) (index int, pending trace.Value) {
	shape := q.shapeOf(box)
	index = q.copyBoxShape(to, box)
	if shape.Writes != codefacts.Map || depth == maxMapNesting {
		return index, resolved()
	}
	mapValue := valueOf(box.In(0))
	entries, pending := q.constantEntries(mapValue)
	if entries == nil {
		return index, pending
	}
	asStruct := codefacts.Shape{Type: shape.Type, Name: shape.Name, Writes: codefacts.Struct}
	element := (*to)[index].Elem
	for _, entry := range entries {
		key := entry.Def().Text
		valueShape, pending := q.entryShape(to, mapValue.Field(key), element, depth)
		if pending.Open {
			return index, pending
		}
		asStruct.Fields = append(asStruct.Fields, codefacts.Field{Name: key, Go: key, Shape: valueShape, Position: positionOf(entry)})
	}
	*to = append(*to, asStruct)
	return len(*to) - 1, resolved()
}

// entryShape returns the index of the shape of one map entry. element is the index of the shape of the map's
// element type. If that type is opaque, as in map[string]any, the entry gets the shape of its dynamic type.
func (q query) entryShape(to *[]codefacts.Shape, entry trace.Value, element, depth int) (index int, pending trace.Value) {
	if (*to)[element].Writes != codefacts.Opaque {
		return element, resolved()
	}
	box := q.boxOf(entry)
	if !box.Is(lineage.Box) {
		return element, firstOpen(box)
	}
	return q.copyWrittenShape(to, box, depth+1)
}

// constantEntries returns the node that sets each key of a map, or nil unless all keys are known constants.
// The search goes back through the assignments to the map, until it reaches the map's literal.
func (q query) constantEntries(mapValue trace.Value) (entries []trace.Ref, pending trace.Value) {
	w := q.walk
	w.Unbox = true
	seen := map[trace.Ref]bool{}
	for work := []trace.Value{mapValue}; len(work) > 0; work = work[1:] {
		for _, origin := range w.Origins(work[0]) {
			n := origin.Def()
			var added []int // the nodes of the entries that this origin sets
			switch {
			case origin.Open:
				return nil, origin
			case seen[origin.Ref], addsNoEntry(origin):
			case origin.Is(lineage.Update): // m[key] = value
				added = n.In[1:]
				mapBefore := valueOf(origin.In(0))
				work = append(work, mapBefore)
			case origin.Is(lineage.Mix) && n.Is(lineage.Record): // a map literal
				added = n.In
			default:
				return nil, resolved()
			}
			seen[origin.Ref] = true
			for _, node := range added {
				entry := origin.To(node)
				if hasComputedKey(entry.Def()) {
					return nil, resolved()
				}
				entries = appendNewKey(entries, entry)
			}
		}
	}
	return entries, resolved()
}

// addsNoEntry reports whether an origin of a map is nil, or is a call that only reads the map.
func addsNoEntry(origin trace.Value) bool {
	if origin.Def().Op == lineage.After {
		return hasKind(origin.Maker(), gotype.Encodes, gotype.Spends, gotype.Sends)
	}
	return origin.Def().Op == lineage.Zero
}

// hasComputedKey reports whether a Part node is a map entry whose key is no constant. Such a key is the second input.
func hasComputedKey(part *lineage.Node) bool { return len(part.In) > 1 }

func appendNewKey(entries []trace.Ref, entry trace.Ref) []trace.Ref {
	hasSameKey := func(old trace.Ref) bool { return old.Def().Text == entry.Def().Text }
	if slices.ContainsFunc(entries, hasSameKey) {
		return entries
	}
	return append(entries, entry)
}
