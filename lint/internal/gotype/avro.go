package gotype

import (
	"go/types"
	"reflect"
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// An AvroType links the two shapes of a struct with avro tags. A shape describes an encoded form of a type:
// the JSON shape has the field names of the json tags, and the Avro shape has those of the avro tags.
type AvroType struct {
	JSON int // an index of Table.Shapes
	Avro int // an index of Table.AvroShapes
}

// addAvro records the Avro shape of a type that has avro tags. jsonShape is the index of its JSON shape.
func (d *Describer) addAvro(t types.Type, jsonShape int) {
	if !hasAvroTags(t) {
		return
	}
	pair := AvroType{JSON: jsonShape, Avro: d.avro.shape(t)}
	if !slices.Contains(d.avroTypes, pair) {
		d.avroTypes = append(d.avroTypes, pair)
	}
}

func hasAvroTags(t types.Type) bool {
	fields, ok := lineage.Deref(t).Underlying().(*types.Struct)
	if !ok {
		return false
	}
	for i := range fields.NumFields() {
		if reflect.StructTag(fields.Tag(i)).Get(avroTag) != "" {
			return true
		}
	}
	return false
}
