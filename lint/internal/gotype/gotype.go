// Package gotype describes the parts of one package that payloads depend on: the encoded shapes of its
// types, the events that its directives name, and the roles of its calls and fields.
// Package lineage stores the roles and the indexes of shapes in its graphs, and package payload reads them.
//
// A shape ([codefacts.Shape]) is the JSON form of a type. A role says what a call or a field does with
// a payload: json.Unmarshal decodes, and kafka.Message.Value is a body (see role.go). A client is a
// broker's library. The operands of a call are numbered: 0 is the receiver, and 1 the first argument.
package gotype

import (
	"bytes"
	"encoding/gob"
	"go/token"
	"go/types"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/load"
)

// A Describer describes one package. It is the [lineage.Types] of that package.
type Describer struct {
	*load.Package
	catalog   *catalog.Catalog
	position  func(token.Pos) evctl.Position
	messages  *messageTypes // nil unless the package is analysed for events
	json      *shaper       // collects the shapes by json tags
	avro      *shaper       // collects the shapes by avro tags
	avroTypes []AvroType    // links the two shapes of each type with avro tags
}

// New returns the describer of a package.
func New(p *load.Package, known *catalog.Catalog, position func(token.Pos) evctl.Position) *Describer {
	fields := newFieldLocator(p.Types, position)
	d := &Describer{
		Package:  p,
		catalog:  known,
		position: position,
		json:     &shaper{tag: jsonTag, fields: fields},
		avro:     &shaper{tag: avroTag, fields: fields},
	}
	if p.Events {
		d.messages = newMessageTypes(known)
	}
	return d
}

// Shape returns the index of a type's shape in the package's table.
func (d *Describer) Shape(t types.Type) int {
	index := d.json.shape(t)
	d.addAvro(t, index)
	return index
}

// A Table holds the shapes of a package, and the types that name their events.
type Table struct {
	Shapes     []codefacts.Shape   // the JSON forms of the types; Describer.Shape returns an index into this list
	Declared   []codefacts.Payload // one payload for each //evctl:event directive
	AvroShapes []codefacts.Shape   // the Avro forms of the types that have avro tags
	AvroTypes  []AvroType          // links each such type in Shapes with its entry in AvroShapes
}

// Encode returns the encoded table, and the encoded positions of the package's fields.
// The table is nil if the package has no directive and is not analysed for events.
func (d *Describer) Encode() (table, fields []byte) {
	if d.Types == nil {
		return nil, nil
	}
	fields = encodeFieldPositions(d.Types, d.position)
	var declared []codefacts.Payload
	for _, file := range d.Files {
		declared = append(declared, d.declaredIn(file)...)
	}
	if !d.Events && declared == nil {
		return nil, fields
	}
	t := Table{Shapes: d.json.shapes, Declared: declared, AvroShapes: d.avro.shapes, AvroTypes: d.avroTypes}
	var encoded bytes.Buffer
	_ = gob.NewEncoder(&encoded).Encode(t) // plain data cannot fail
	return encoded.Bytes(), fields
}

// Decode reads the table that [Describer.Encode] returns. It returns an empty table for damaged data.
func Decode(table []byte) (t Table) {
	if err := gob.NewDecoder(bytes.NewReader(table)).Decode(&t); err != nil {
		return Table{}
	}
	return t
}
