package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// avroShapes returns the shapes of a table's type by its avro tags, or nil if the type has no such tags.
func (c *collector) avroShapes(table *gotype.Table, jsonShape int) (shapes []codefacts.Shape) {
	for _, t := range table.AvroTypes {
		if t.JSON == jsonShape {
			c.copyShape(&shapes, &gotype.Table{Shapes: table.AvroShapes}, t.Avro, map[int]int{})
		}
	}
	return shapes
}

// avroShapesOf is like avroShapes for the type of a Box. It returns nil for any other value.
func (c *collector) avroShapesOf(box trace.Value) []codefacts.Shape {
	if !box.Is(lineage.Box) {
		return nil
	}
	return c.avroShapes(c.table(box), box.Type.Def().Index)
}

// avroBox returns the origin of the value that some bytes encode, if that value may have avro tags.
func (q query) avroBox(bytes trace.Value) trace.Value {
	if !q.hasAvro || kindOf(bytes.Maker()) != gotype.EncodesOther {
		return trace.Value{}
	}
	return q.box(data(bytes.Maker()))
}

// avroEncoders notes the types with avro tags that a library encodes, and that no known message holds.
func (c *collector) avroEncoders() {
	if !c.hasAvro {
		return
	}
	inMessages := slices.Clone(c.found)
	isNew := func(shapes []codefacts.Shape) bool {
		hasType := func(p codefacts.Payload) bool {
			return p.AvroShapes != nil && avroType(p.AvroShapes) == avroType(shapes)
		}
		return shapes != nil && !slices.ContainsFunc(inMessages, hasType)
	}
	for _, call := range c.with(gotype.EncodesOther) {
		c.search(func(q query) trace.Value {
			if box := q.box(data(call)); box.Open {
				return box
			}
			for _, box := range origins(q.everywhere(), data(call)) {
				if shapes := q.avroShapesOf(box); isNew(shapes) {
					q.note(codefacts.Payload{Message: true, Unknown: notMarshalled, AvroShapes: shapes}, call)
				}
			}
			return trace.Value{}
		})
	}
}

func avroType(shapes []codefacts.Shape) string {
	root, _ := codefacts.Payload{Shapes: shapes}.Resolve(0)
	return root.Type
}
