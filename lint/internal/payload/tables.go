package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/trace"
)

// shapeTables holds one table of shapes for each package. A shape describes the JSON form of a Go type, and
// refers to other shapes by their index in the table. A payload needs a list of its own, so shapes are copied.
// A Box node converts a value to an interface, and holds the index of the shape of the value's type.
type shapeTables struct {
	packageOf      map[string]*effects.Package // by the key of a function
	tables         map[*effects.Package]*gotype.Table
	fieldPositions map[string][]byte // by import path; see [gotype.Locate]
	hasAvro        bool              // some table has a type with avro tags
}

func newShapeTables(packages []*effects.Package) *shapeTables {
	t := &shapeTables{
		packageOf:      map[string]*effects.Package{},
		tables:         map[*effects.Package]*gotype.Table{},
		fieldPositions: map[string][]byte{},
	}
	for _, pkg := range packages {
		table := gotype.Decode(pkg.Payloads)
		t.tables[pkg] = &table
		t.fieldPositions[pkg.Path] = pkg.Fields
		t.hasAvro = t.hasAvro || table.AvroTypes != nil
		for _, f := range pkg.Funcs {
			t.packageOf[f.Key] = pkg
		}
	}
	return t
}

// declaredIn returns the payloads that the directives of a package declare, each with its own shapes.
func (t *shapeTables) declaredIn(pkg *effects.Package) (payloads []codefacts.Payload) {
	table := t.tables[pkg]
	for _, p := range table.Declared {
		p.AvroShapes = t.avroShapes(table, p.Shape)
		p.Shape = t.copyShape(&p.Shapes, table.Shapes, p.Shape)
		payloads = append(payloads, p)
	}
	return payloads
}

// tableOf returns the table that has the shape of a Box.
func (t *shapeTables) tableOf(box trace.Value) *gotype.Table {
	return t.tables[t.packageOf[box.Type.Frame.Func.Key]]
}

// shapeOf returns the shape of a Box. The shape is opaque in a package that was summarised without shapes.
func (t *shapeTables) shapeOf(box trace.Value) codefacts.Shape {
	shapes := t.tableOf(box).Shapes
	if index := shapeIndexOf(box); index < len(shapes) {
		return shapes[index]
	}
	return codefacts.Shape{Name: typeKeyOf(box)}
}

// shapeIndexOf returns the index of the shape of a Box in the table of its package.
func shapeIndexOf(box trace.Value) int { return box.Type.Def().Index }

// typeKeyOf returns the import path and name of the type in a Box, or "".
func typeKeyOf(box trace.Value) string { return box.Type.Def().Key }

// copyBoxShape appends the shape of a Box to a list, and returns its index there.
func (t *shapeTables) copyBoxShape(to *[]codefacts.Shape, box trace.Value) int {
	return t.copyShape(to, t.tableOf(box).Shapes, shapeIndexOf(box))
}

// copyShape appends a shape and all shapes that it refers to, and returns the shape's new index.
func (t *shapeTables) copyShape(to *[]codefacts.Shape, from []codefacts.Shape, index int) int {
	c := shapeCopier{from: from, to: to, newIndex: map[int]int{}, fieldPositions: t.fieldPositions}
	return c.copy(index)
}

// A shapeCopier copies a graph of shapes, which may have cycles, from one list to another.
type shapeCopier struct {
	from           []codefacts.Shape
	to             *[]codefacts.Shape
	newIndex       map[int]int
	fieldPositions map[string][]byte
}

func (c shapeCopier) copy(old int) int {
	if index, isCopied := c.newIndex[old]; isCopied {
		return index
	}
	index := len(*c.to)
	c.newIndex[old] = index
	*c.to = append(*c.to, codefacts.Shape{})
	if old >= len(c.from) { // the package has no shapes, so the copy stays opaque
		return index
	}
	shape := c.from[old]
	if hasElements(shape.Writes) || hasElements(shape.Reads) {
		shape.Elem = c.copy(shape.Elem)
	}
	for i := range shape.Fields { // in the source list, so that each field is located once
		gotype.Locate(&shape.Fields[i], c.fieldPositions)
	}
	shape.Fields = slices.Clone(shape.Fields)
	for i, f := range shape.Fields {
		shape.Fields[i].Shape = c.copy(f.Shape)
	}
	(*c.to)[index] = shape
	return index
}

func hasElements(kind codefacts.JSONKind) bool {
	return kind == codefacts.Pointer || kind == codefacts.Array || kind == codefacts.Map
}
