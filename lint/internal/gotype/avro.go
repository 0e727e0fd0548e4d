package gotype

import (
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// An AvroType pairs the two shapes of a struct with avro tags.
type AvroType struct {
	JSON int // an index of Table.Shapes
	Avro int // an index of Table.AvroShapes
}

// addAvro records the Avro shape of a type that has avro tags. The type's JSON shape has the index.
func (d *Describer) addAvro(t types.Type, index int) {
	if !hasAvroTags(t) {
		return
	}
	pair := AvroType{JSON: index, Avro: d.avro.shape(t)}
	if !slices.Contains(d.avroTypes, pair) {
		d.avroTypes = append(d.avroTypes, pair)
	}
}

func hasAvroTags(t types.Type) bool {
	fields, isStruct := lineage.Deref(t).Underlying().(*types.Struct)
	if !isStruct {
		return false
	}
	for i := range fields.NumFields() {
		if reflect.StructTag(fields.Tag(i)).Get(avroTag) != "" {
			return true
		}
	}
	return false
}

// otherEncoder returns the role of a library's function that takes any value, and is named like
// an encoder or a publisher:
//
//	avro.Marshal(schema, event)
//	producer.Send(schema, event)
func otherEncoder(f *types.Func) Call {
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(f.Name(), prefix) }
	isEncoder := slices.ContainsFunc([]string{"Marshal", "Encode", "Serialize"}, hasPrefix)
	isPublisher := valueflow.Publishes(lineage.FuncKey(f), f.Name())
	if !isEncoder && !isPublisher || isLikeJSON(f.Pkg().Path()) {
		return Call{}
	}
	params := f.Signature().Params()
	for i := params.Len() - 1; i >= 0; i-- {
		if isAny(params.At(i).Type()) {
			return Call{Kind: EncodesOther, Data: i + 1}
		}
	}
	return Call{}
}

func isAny(t types.Type) bool {
	methods, isInterface := t.Underlying().(*types.Interface)
	return isInterface && methods.Empty()
}
