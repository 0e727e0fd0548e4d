package gotype

import (
	"go/types"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/lineage"
)

// The keys of the struct tags that name encoded fields.
const (
	jsonTag = "json"
	avroTag = "avro"
)

// A shaper turns Go types into shapes by the rules of encoding/json, with the names in one kind of tag.
// A shape has two JSON kinds: Writes for encoding, and Reads for decoding. The zero kind, Opaque, is unknown.
type shaper struct {
	tag     string
	fields  *fieldLocator
	shapes  []codefacts.Shape
	indexes typeutil.Map // of each type in shapes
}

// shape returns the index of a type's shape.
func (s *shaper) shape(t types.Type) int {
	t = types.Unalias(t)
	if index, isKnown := s.indexes.At(t).(int); isKnown {
		return index
	}
	index := s.add(codefacts.Shape{}) // reserved first, because a type may refer to itself
	s.indexes.Set(t, index)

	shape := s.structuralShape(t)
	shape.Type = typeKey(t)
	shape.Name = displayName(t)
	shape.Broken = isBroken(t)
	// Methods such as MarshalJSON say nothing about Avro. An interface stays opaque, because its dynamic type decides.
	if s.tag == jsonTag && !types.IsInterface(t) {
		applyCodecMethods(&shape, t)
	}
	s.shapes[index] = shape
	return index
}

func (s *shaper) add(shape codefacts.Shape) (index int) {
	s.shapes = append(s.shapes, shape)
	return len(s.shapes) - 1
}

func displayName(t types.Type) string {
	if _, isAnonymous := t.(*types.Struct); isAnonymous {
		return "struct"
	}
	return types.TypeString(t, (*types.Package).Name)
}

// applyCodecMethods overrides the kinds of a shape if its type encodes or decodes itself.
func applyCodecMethods(shape *codefacts.Shape, t types.Type) {
	if typeKey(lineage.Deref(t)) == "time.Time" {
		shape.Writes, shape.Reads = codefacts.String, codefacts.String
		shape.Format = "date-time"
		return
	}
	pointer := types.NewPointer(t)
	switch {
	case hasCodecMethod(t, "MarshalJSON"), hasCodecMethod(pointer, "MarshalJSON"):
		shape.Writes = codefacts.Opaque
	case hasCodecMethod(t, "MarshalText"):
		shape.Writes = codefacts.String
	case hasCodecMethod(pointer, "MarshalText") && shape.Writes != codefacts.String:
		// The method is called only for an addressable value. So the kind is known only if it is a string either way.
		shape.Writes = codefacts.Opaque
	}
	switch {
	case hasCodecMethod(pointer, "UnmarshalJSON"):
		shape.Reads = codefacts.Opaque
	case hasCodecMethod(pointer, "UnmarshalText"):
		shape.Reads = codefacts.String
	}
}

// structuralShape returns the shape of a type without regard to its methods.
func (s *shaper) structuralShape(t types.Type) (shape codefacts.Shape) {
	switch u := t.Underlying().(type) {
	case *types.Basic:
		if typeKey(t) == "encoding/json.Number" {
			return codefacts.Shape{Writes: codefacts.Number, Reads: codefacts.Several} // reads 1 and "1"
		}
		shape = basicShape(u)
	case *types.Pointer:
		shape = codefacts.Shape{Writes: codefacts.Pointer, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Slice:
		if isWrittenAsBase64(u) { // the decoder also accepts an array of numbers
			return codefacts.Shape{Writes: codefacts.String, Reads: codefacts.Several, Nullable: true}
		}
		shape = codefacts.Shape{Writes: codefacts.Array, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Array:
		shape = codefacts.Shape{Writes: codefacts.Array, Elem: s.shape(u.Elem())}
	case *types.Map:
		shape = codefacts.Shape{Writes: codefacts.Map, Nullable: true, Elem: s.shape(u.Elem())}
	case *types.Struct:
		shape = s.structShape(u)
	}
	shape.Reads = shape.Writes
	return shape
}

func basicShape(t *types.Basic) codefacts.Shape {
	switch info := t.Info(); {
	case info&types.IsBoolean != 0:
		return codefacts.Shape{Writes: codefacts.Boolean}
	case info&types.IsInteger != 0:
		return codefacts.Shape{Writes: codefacts.Number, Integer: true}
	case info&types.IsFloat != 0:
		return codefacts.Shape{Writes: codefacts.Number}
	case info&types.IsString != 0:
		return codefacts.Shape{Writes: codefacts.String}
	}
	return codefacts.Shape{}
}

func isWrittenAsBase64(t *types.Slice) bool {
	if !isByte(t.Elem()) {
		return false
	}
	element := types.NewPointer(t.Elem())
	return !hasCodecMethod(element, "MarshalJSON") && !hasCodecMethod(element, "MarshalText")
}

// structShape returns the shape of a struct. The shape is opaque if an embedded type is missing.
func (s *shaper) structShape(t *types.Struct) (shape codefacts.Shape) {
	members, isComplete := membersOf(t, s.tag)
	for _, m := range members {
		f := codefacts.Field{Name: m.name, Go: m.field.Name(), Shape: s.memberShape(m), Optional: m.isOptional}
		s.fields.locate(m.field.Origin(), &f)
		shape.Fields = append(shape.Fields, f)
	}
	if isComplete {
		shape.Writes = codefacts.Struct
	}
	return shape
}

// memberShape returns the index of a member's shape. The option "string" quotes a scalar, also behind one pointer.
func (s *shaper) memberShape(m member) int {
	t := m.field.Type()
	scalar := lineage.Deref(t)
	_, isScalar := scalar.Underlying().(*types.Basic)
	if !m.isQuoted || !isScalar {
		return s.shape(t)
	}
	unquoted := s.shape(scalar)
	shape := s.shapes[unquoted]
	shape.Writes = quoted(shape.Writes)
	shape.Reads = quoted(shape.Reads)
	shape.Nullable = isPointer(t)
	return s.add(shape)
}

func quoted(kind codefacts.JSONKind) codefacts.JSONKind {
	if kind == codefacts.Opaque {
		return kind
	}
	return codefacts.String
}
