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
// When in doubt about a key, the map keeps the shape of a map, which names no fields.
//
// A shape describes the JSON form of a type; shapes refer to each other by their index in a list.
// A box is the node that converts a value to an interface, and so knows the dynamic type.
// A pending result is a parameter whose caller must be chosen first; the search then runs again for each caller.

// maxMapNesting bounds the depth to which nested maps are turned into structs.
const maxMapNesting = 6

// copyWrittenShape appends the shape that an encoder writes for a Box to a list, and returns its index there.
// For a map with constant keys, that shape is a struct with a field for each key. depth counts the enclosing maps.
func (q query) copyWrittenShape(to *[]codefacts.Shape, box trace.Value, depth int) (index int, pending trace.Value) {
	shape := q.shapeOf(box)
	staticIndex := q.copyBoxShape(to, box)
	if shape.Writes != codefacts.Map || depth == maxMapNesting {
		return staticIndex, resolved()
	}
	mapValue := valueOf(box.In(0)) // the value that the Box converts
	entries, allKnown, pending := q.constantEntries(mapValue)
	if pending.Open {
		return staticIndex, pending
	}
	if !allKnown || len(entries) == 0 {
		return staticIndex, resolved()
	}

	asStruct := codefacts.Shape{Type: shape.Type, Name: shape.Name, Writes: codefacts.Struct}
	elementIndex := (*to)[staticIndex].Elem
	for _, entry := range entries {
		field := codefacts.Field{Name: entry.key, Go: entry.key, Position: positionOf(entry.part)}
		field.Shape, pending = q.entryShape(to, mapValue.Field(entry.key), elementIndex, depth)
		if pending.Open {
			return staticIndex, pending
		}
		asStruct.Fields = append(asStruct.Fields, field)
	}
	*to = append(*to, asStruct)
	return len(*to) - 1, resolved()
}

// entryShape returns the index of the shape of one entry's value. In a map[string]int, that is the shape of the
// element type, at elementIndex. In a map[string]any, it is the shape of the value's dynamic type, if that is known.
func (q query) entryShape(to *[]codefacts.Shape, value trace.Value, elementIndex, depth int) (index int, pending trace.Value) {
	if (*to)[elementIndex].Writes != codefacts.Opaque {
		return elementIndex, resolved()
	}
	origin := q.boxOf(value)
	switch {
	case origin.Is(lineage.Box):
		return q.copyWrittenShape(to, origin, depth+1)
	case origin.Open:
		return elementIndex, origin
	}
	return elementIndex, resolved()
}

// A mapEntry is a constant key of a map, with a Part node that sets the key.
type mapEntry struct {
	key  string
	part trace.Ref
}

// constantEntries returns one entry for each key of a map. The search goes back through the assignments to the map,
// until it reaches the map's literal. allKnown is false if a key is computed, or if other code may have added a key.
func (q query) constantEntries(mapValue trace.Value) (entries []mapEntry, allKnown bool, pending trace.Value) {
	w := q.walk
	w.Unbox = true
	seen := map[trace.Ref]bool{}
	states := []trace.Value{mapValue} // the map, and then its earlier states as the search finds them
	for i := 0; i < len(states); i++ {
		for _, origin := range w.Origins(states[i]) {
			if origin.Open {
				return nil, false, origin
			}
			if seen[origin.Ref] || addsNoEntry(origin) {
				continue
			}
			seen[origin.Ref] = true
			added, ok := entriesSetBy(origin)
			if !ok {
				return nil, false, resolved()
			}
			entries = appendNewKeys(entries, added)
			if origin.Is(lineage.Update) {
				states = append(states, valueOf(beforeAssignment(origin.Ref)))
			}
		}
	}
	return entries, true, resolved()
}

// addsNoEntry reports whether an origin of a map is an empty map, or the map after a call that only reads it.
// In the second case, the trace also finds the origins of the map before the call.
func addsNoEntry(origin trace.Value) bool {
	if isAfterCall := origin.Def().Op == lineage.After; isAfterCall {
		// json.Marshal(m), log.Print(m), or the publish call that takes m as its body
		return hasKind(origin.Maker(), gotype.Encodes, gotype.Spends, gotype.Sends)
	}
	return origin.Def().Op == lineage.Zero
}

// entriesSetBy returns the entries of an assignment or a map literal.
// ok is false for any other origin, and if a key is no constant.
func entriesSetBy(origin trace.Value) (entries []mapEntry, ok bool) {
	var parts []trace.Ref
	switch n := origin.Def(); {
	case origin.Is(lineage.Update): // m["id"] = id
		parts = append(parts, assignedPart(origin.Ref))
	case origin.Is(lineage.Mix) && n.Is(lineage.Record): // map[string]any{"id": id}
		for _, part := range n.In {
			parts = append(parts, origin.To(part))
		}
	default:
		return nil, false
	}
	for _, part := range parts {
		if hasComputedKey(part.Def()) {
			return nil, false
		}
		entries = append(entries, mapEntry{key: part.Def().Text, part: part})
	}
	return entries, true
}

// hasComputedKey reports whether a Part node is a map entry whose key is no constant. Such a key is the second input.
func hasComputedKey(part *lineage.Node) bool { return len(part.In) > 1 }

// appendNewKeys appends the added entries whose keys are not in the list yet.
func appendNewKeys(entries, added []mapEntry) []mapEntry {
	for _, entry := range added {
		hasSameKey := func(old mapEntry) bool { return old.key == entry.key }
		if !slices.ContainsFunc(entries, hasSameKey) {
			entries = append(entries, entry)
		}
	}
	return entries
}
