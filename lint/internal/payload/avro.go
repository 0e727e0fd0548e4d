package payload

import (
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the published structs that have avro tags.
//
// Such a struct has two shapes (descriptions of its encoded form): one by its json tags, and one by its avro tags.
// A box is the node that converts a value to an interface, and so knows the dynamic type.

// avroShapes returns the Avro shapes of the type whose JSON shape has the index jsonShape in a table.
// The type's own shape comes first. The result is nil if the type has no avro tags.
func (t *shapeTables) avroShapes(table *gotype.Table, jsonShape int) (shapes []codefacts.Shape) {
	for _, pair := range table.AvroTypes {
		if pair.JSON == jsonShape {
			t.copyShape(&shapes, table.AvroShapes, pair.Avro) // the root becomes shapes[0]
		}
	}
	return shapes
}

// avroShapesOf is like avroShapes for the type in a Box. It returns nil for any other value.
func (t *shapeTables) avroShapesOf(box trace.Value) []codefacts.Shape {
	if !box.Is(lineage.Box) {
		return nil
	}
	return t.avroShapes(t.tableOf(box), shapeIndexOf(box))
}

// nonJSONEncodedBox takes bytes that come from a call such as avro.Marshal(schema, order), and returns the
// origin of order. It returns the zero Value for other bytes, and in a program without avro tags.
func (q query) nonJSONEncodedBox(bytes trace.Value) trace.Value {
	call := bytes.Maker()
	if !q.hasAvro || kindOf(call) != gotype.EncodesOther {
		return trace.Value{}
	}
	return q.boxOf(dataOperand(call))
}

// collectAvroEncoders records the types with avro tags that a library encodes, and that no known message holds.
func (c *collector) collectAvroEncoders() {
	if !c.hasAvro {
		return
	}
	inMessages := map[string]bool{}
	for _, p := range c.found {
		if p.AvroShapes != nil {
			inMessages[avroTypeName(p.AvroShapes)] = true
		}
	}
	for _, call := range c.nodesWithRole(gotype.EncodesOther) {
		c.inEachContext(func(q query) trace.Value { return q.recordAvroTypes(call, inMessages) })
	}
}

// recordAvroTypes records each type with avro tags that a call may encode, apart from the skipped types.
// If the encoded value is a parameter, the function returns that parameter, and runs again for each caller.
func (q query) recordAvroTypes(call trace.Ref, skipped map[string]bool) (pending trace.Value) {
	value := dataOperand(call)
	if box := q.boxOf(value); box.Open {
		return box
	}
	for _, box := range origins(q.wholeProgram(), value) {
		shapes := q.avroShapesOf(box)
		if shapes != nil && !skipped[avroTypeName(shapes)] {
			q.record(codefacts.Payload{Message: true, Unknown: notMarshalled, AvroShapes: shapes}, call)
		}
	}
	return resolved()
}

func avroTypeName(shapes []codefacts.Shape) string {
	return rootShape(codefacts.Payload{Shapes: shapes}).Type
}
