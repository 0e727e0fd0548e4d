package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/eventid"
)

// This file adds composite literals, and the Part nodes for their fields and entries.
//
// A Part node pairs a name with a value. Order{ID: id} becomes a Mix node (a combination of its inputs)
// of the form Record, whose only input is the Part "ID" with the input id.

// compositeLiteral adds a Mix of the form Record or List. An empty literal is a zero value.
func (b *builder) compositeLiteral(e *ast.CompositeLit) int {
	if len(e.Elts) == 0 {
		return zero
	}
	t := b.Info.TypeOf(e)
	fields, isStruct := underlying(t).(*types.Struct)
	form := Record
	var inputs []int
	for i, element := range e.Elts {
		var key ast.Expr
		if keyed, ok := element.(*ast.KeyValueExpr); ok {
			key, element = keyed.Key, keyed.Value
		}
		node := b.value(element)
		convertedTo := func(to types.Type) int { return b.convert(node, b.Info.TypeOf(element), to) }
		switch {
		case key != nil && (isStruct || b.Info.TypeOf(key) == nil): // T{Name: x}; T may be unknown
			node = b.fieldPart(t, LastName(key), convertedTo(b.Info.TypeOf(key)), e.Pos())
		case key != nil: // map[K]V{k: x}
			node = b.entryPart(key, convertedTo(elementType(t)))
		case isStruct && i < fields.NumFields(): // T{x}
			field := fields.Field(i)
			node = b.fieldPart(t, field.Name(), convertedTo(field.Type()), e.Pos())
		default: // []T{x}
			node = convertedTo(elementType(t))
			form = List
		}
		inputs = append(inputs, node)
	}
	return b.add(Node{Op: Mix, Index: int(form), In: inputs, Start: b.place(e.Pos())})
}

// entryPart adds the Part for a map's entry or a header.
func (b *builder) entryPart(name ast.Expr, value int) int {
	if text, ok := b.constant(name); ok {
		return b.add(Node{Op: Part, Text: text, In: []int{value}, Start: b.place(name.Pos())})
	}
	return b.add(Node{Op: Part, In: []int{value, b.value(name)}})
}

// namedPart adds a Part with a fixed name.
func (b *builder) namedPart(name string, value int) int {
	return b.add(Node{Op: Part, Text: name, In: []int{value}})
}

// fieldPart adds the Part for a field of a struct, and returns its node.
//
// The Part's Holds gets an alias of the field, which is the name in the json tag. A field
// called ID gets the alias "Order.ID" instead, where Order is the name of the struct, unless the tag names an event's id.
//
// For an embedded field, the result is a Mix of the form Embedded around the Part. The Mix lists the promoted fields.
func (b *builder) fieldPart(owner types.Type, name string, value int, at token.Pos) int {
	n := Node{Op: Part, Text: name}
	field, tag := lookupField(owner, name)
	if field != nil {
		n = b.fieldNode(Part, owner, field, at)
	}
	n.In = []int{value}
	if field != nil && field.Embedded() {
		part := b.add(n)
		const embeddingDepth = 0
		promoted := promotedFields(field, embeddingDepth)
		return b.add(Node{Op: Mix, Index: int(Embedded), Text: promoted, In: []int{part, value}})
	}
	n.Holds = jsonName(tag)
	namesMessage := eventid.IdentifiesMessage(n.Holds) && !catalog.IsKeyName(n.Holds)
	if t := named(owner); t != nil && strings.EqualFold(name, "id") && !namesMessage {
		n.Holds = t.Obj().Name() + "." + name
	}
	return b.add(n)
}

// lookupField returns a field that a struct declares itself, with the field's tag, or nil.
func lookupField(owner types.Type, name string) (field *types.Var, tag string) {
	fields, ok := underlying(owner).(*types.Struct)
	if !ok {
		return nil, ""
	}
	for i := range fields.NumFields() {
		if fields.Field(i).Name() == name {
			return fields.Field(i), fields.Tag(i)
		}
	}
	return nil, ""
}

// fieldNode returns a Field or a Part, still without inputs, for a field of a struct.
func (s *Source) fieldNode(op Op, owner types.Type, field types.Object, at token.Pos) Node {
	n := Node{Op: op, Text: field.Name()}
	if t := named(owner); t != nil && s.isOwn(field) {
		n.Key = TypeKey(t)
	}
	isOwnStruct := n.Key != ""
	if isOwnStruct && embeddedStruct(field) != nil {
		n.Index = int(Embedded)
	}
	if s.Types != nil {
		n.Role = s.Types.FieldRole(field)
	}
	if mattersForEvents := n.Role != ""; mattersForEvents { // a finding may be reported at the field
		n.Start = s.place(at)
	}
	return n
}

// embeddedStruct returns the struct that a field embeds, or nil.
func embeddedStruct(field types.Object) *types.Struct {
	if v, ok := field.(*types.Var); !ok || !v.Embedded() {
		return nil
	}
	fields, _ := underlying(field.Type()).(*types.Struct)
	return fields
}

// maxEmbedding bounds the depth of embedded structs, because a struct may embed a pointer to itself.
const maxEmbedding = 5

// promotedFields returns the names that an embedded field promotes, in the format of [Node.Promotes].
func promotedFields(field types.Object, depth int) (names string) {
	fields := embeddedStruct(field)
	if fields == nil || depth >= maxEmbedding {
		return ""
	}
	for f := range fields.Fields() {
		names += promotedEntry(f.Name()) + promotedFields(f, depth+1)
	}
	return names
}

// declaringStruct returns the struct that declares a selected field, which may be promoted.
func declaringStruct(sel *types.Selection) types.Type {
	t := sel.Recv()
	indexes := sel.Index()
	embeddedFields := indexes[:len(indexes)-1] // the last index is that of the selected field
	for _, i := range embeddedFields {
		if fields, ok := underlying(t).(*types.Struct); ok {
			t = fields.Field(i).Type()
		}
	}
	return t
}
