package payload

import (
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

const behindInterface = "the payload's Go type is behind an interface"

// typed returns a payload with the type of a value in an interface, and the origin of the value, which may be open.
func (q query) typed(v trace.Value, consumer bool) (found codefacts.Payload, box trace.Value) {
	found.Consumer = consumer
	if box = q.box(v); !box.Is(lineage.Box) {
		found.Unknown = behindInterface
		return found, box
	}
	var waits trace.Value
	if found.Shape, waits = q.shapeOf(&found.Shapes, box, consumer, 0); waits.Open {
		return found, waits
	}
	return found, box
}

// box returns the origin of a value in an interface. Of several with one struct type, it returns the first.
func (q query) box(v trace.Value) trace.Value {
	all := origins(q.walk, v)
	isOther := func(v trace.Value) bool {
		return !v.Is(lineage.Box) || q.shape(v).Writes == codefacts.Map || q.shape(v).Name != q.shape(all[0]).Name || v.Type.Def().Key != all[0].Type.Def().Key
	}
	if all[0].Type.Def().Key != "" && !slices.ContainsFunc(all, isOther) {
		return all[0]
	}
	return only(all)
}

// types returns a Box for each type that a value in an interface may have, if there are several, or if
// only the stores of a field tell them. It returns nil unless all are known.
func (q query) types(v trace.Value) (boxes []trace.Ref) {
	if box := q.box(v); v.Frame == nil || box.Open || box.Is(lineage.Box) || q.walk.Only.Frame != nil {
		return nil
	}
	for _, origin := range origins(q.everywhere(), v) {
		if !origin.Is(lineage.Box) {
			return nil
		}
		if !slices.ContainsFunc(boxes, origin.Type.SameNode) {
			boxes = append(boxes, origin.Type)
		}
	}
	return boxes
}

// each asks a question for each of some types. The answers wait for no caller.
func (q query) each(boxes []trace.Ref, ask func(query) trace.Value) (waits trace.Value) {
	for _, box := range boxes {
		one := query{q.collector, q.everywhere()}
		one.walk.Only = box
		ask(one)
	}
	return waits
}

// table returns the table with the shape of a Box.
func (c *collector) table(box trace.Value) *gotype.Table {
	return c.tables[c.packages[box.Type.Frame.Func.Key]]
}

// shape returns the shape of a Box. It is opaque in a package that was summarised without its types.
func (c *collector) shape(box trace.Value) codefacts.Shape {
	if shapes, i := c.table(box).Shapes, box.Type.Def().Index; i < len(shapes) {
		return shapes[i]
	}
	return codefacts.Shape{Name: box.Type.Def().Key}
}

// maxNesting bounds the maps within each other whose keys are compared.
const maxNesting = 6

// shapeOf adds the shape of a Box to a list, and returns its index. A map with constant keys is written like a struct.
func (q query) shapeOf(list *[]codefacts.Shape, box trace.Value, consumer bool, depth int) (index int, waits trace.Value) {
	table, shape := q.table(box), q.shape(box)
	index = q.copyShape(list, table, box.Type.Def().Index, map[int]int{})
	if consumer || shape.Writes != codefacts.Map || depth == maxNesting {
		return index, waits
	}
	entries, waits := q.entries(whole(box.In(0)))
	if entries == nil {
		return index, waits
	}
	written := codefacts.Shape{Type: shape.Type, Name: shape.Name, Writes: codefacts.Struct}
	for _, entry := range entries {
		key := entry.Def().Text
		f := codefacts.Field{Name: key, Go: key, Shape: (*list)[index].Elem, Position: start(entry)}
		if (*list)[f.Shape].Writes == codefacts.Opaque {
			value := q.box(whole(box.In(0)).Field(key))
			if waits = value; value.Is(lineage.Box) {
				f.Shape, waits = q.shapeOf(list, value, false, depth+1)
			}
			if waits.Open {
				return index, waits
			}
		}
		written.Fields = append(written.Fields, f)
	}
	*list = append(*list, written)
	return len(*list) - 1, trace.Value{}
}

// entries returns a Part for each key of a map, or nil unless all keys are constants that the code shows.
func (q query) entries(v trace.Value) (parts []trace.Ref, waits trace.Value) {
	w := q.walk
	w.Unbox = true
	seen := map[trace.Ref]bool{}
	for work := []trace.Value{v}; len(work) > 0; work = work[1:] {
		for _, origin := range w.Origins(work[0]) {
			var added []int
			switch n := origin.Def(); {
			case origin.Open:
				return nil, origin
			case seen[origin.Ref], n.Op == lineage.Zero:
			case n.Op == lineage.After && slices.Contains([]string{gotype.Encodes, gotype.Spends, gotype.Sends}, kindOf(origin.Maker())):
			case origin.Is(lineage.Update):
				added, work = n.In[1:], append(work, whole(origin.In(0)))
			case origin.Is(lineage.Mix) && n.Is(lineage.Record):
				added = n.In
			default:
				return nil, waits
			}
			seen[origin.Ref] = true
			for _, node := range added {
				part := origin.To(node)
				if len(part.Def().In) > 1 {
					return nil, waits
				}
				if !slices.ContainsFunc(parts, func(old trace.Ref) bool { return old.Def().Text == part.Def().Text }) {
					parts = append(parts, part)
				}
			}
		}
	}
	return parts, waits
}

// copyShape adds a shape of a table to a list, with those that it refers to, and returns its new index.
func (c *collector) copyShape(list *[]codefacts.Shape, from *gotype.Table, i int, copied map[int]int) int {
	if index, ok := copied[i]; ok {
		return index
	}
	index := len(*list)
	copied[i], *list = index, append(*list, codefacts.Shape{})
	if i >= len(from.Shapes) {
		return index
	}
	shape := from.Shapes[i]
	hasElements := func(kind codefacts.JSONKind) bool {
		return kind == codefacts.Pointer || kind == codefacts.Array || kind == codefacts.Map
	}
	if hasElements(shape.Writes) || hasElements(shape.Reads) {
		shape.Elem = c.copyShape(list, from, shape.Elem, copied)
	}
	for j := range shape.Fields {
		gotype.Locate(&shape.Fields[j], c.fields)
	}
	shape.Fields = slices.Clone(shape.Fields)
	for j, f := range shape.Fields {
		shape.Fields[j].Shape = c.copyShape(list, from, f.Shape, copied)
	}
	(*list)[index] = shape
	return index
}

// fieldNamed returns the field of a shape that has one of some JSON names, ignoring case and separators.
func fieldNamed(p codefacts.Payload, names ...string) (codefacts.Field, bool) {
	shape, _ := p.Resolve(p.Shape)
	for _, name := range names {
		for _, f := range shape.Fields {
			if strings.EqualFold(strings.ReplaceAll(strings.ReplaceAll(f.Name, "_", ""), "-", ""), name) {
				return f, true
			}
		}
	}
	return codefacts.Field{}, false
}

func typeMember(p codefacts.Payload) (codefacts.Field, bool) {
	return fieldNamed(p, "eventtype", "eventname", "type", "event")
}

// carrier returns the field in which a team's own envelope would hold the payload.
func carrier(p codefacts.Payload) (codefacts.Field, bool) {
	for _, name := range []string{"payload", "data", "body", "detail", "event"} {
		if f, ok := fieldNamed(p, name); ok {
			if _, kind := p.Resolve(f.Shape); kind == codefacts.Struct || kind == codefacts.Map || kind == codefacts.Opaque {
				return f, true
			}
		}
	}
	return codefacts.Field{}, false
}

// isOwnEnvelope reports whether a type is an event's envelope even where no broker is in sight.
func isOwnEnvelope(p codefacts.Payload) bool {
	if !isStruct(p) {
		return false
	}
	_, typed := fieldNamed(p, "eventtype")
	_, carries := fieldNamed(p, "payload")
	shape, _ := p.Resolve(p.Shape)
	return typed && carries && shape.Type != gotype.Envelope
}

func isStruct(p codefacts.Payload) bool {
	if p.Shapes == nil {
		return false
	}
	_, kind := p.Resolve(p.Shape)
	return kind == codefacts.Struct
}

// inner returns the payload that a field's own type gives.
func inner(outer codefacts.Payload, f codefacts.Field) *codefacts.Payload {
	in := &codefacts.Payload{Consumer: outer.Consumer, Shapes: outer.Shapes, Shape: f.Shape}
	if _, kind := outer.Resolve(f.Shape); kind == codefacts.Opaque {
		in.Shapes, in.Unknown = nil, "the Go type in the envelope's "+strconv.Quote(f.Name)+" could not be followed"
	}
	return in
}
