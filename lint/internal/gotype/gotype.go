// Package gotype describes what payloads depend on in one package: the JSON of its types, the events
// that directives name, and the roles of calls and fields, which package lineage stores in its graphs.
package gotype

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/load"
)

// A Describer describes one package. It is the [lineage.Types] of that package.
type Describer struct {
	*load.Package
	shaper
	brokers
	avro       shaper
	avroTypes  []AvroType
	position   func(token.Pos) evctl.Position
	directives []codefacts.Payload
	keys       map[*types.Package]map[*types.Var]string
}

// New returns the describer of a package.
func New(p *load.Package, known *catalog.Catalog, position func(token.Pos) evctl.Position) *Describer {
	d := &Describer{Package: p, position: position, keys: map[*types.Package]map[*types.Var]string{}}
	d.shaper = shaper{tag: jsonTag, locate: d.locateField}
	d.avro = shaper{tag: avroTag, locate: d.locateField}
	if p.Events {
		d.brokers = brokers{known, known.Messaging(), map[*types.Package]map[types.Object]bool{}}
	}
	return d
}

// Shape returns the index of a type's shape in the package's table.
func (d *Describer) Shape(t types.Type) int {
	index := d.shape(t)
	d.addAvro(t, index)
	return index
}

// A Table holds the shapes of a package, and the types that name their events.
type Table struct {
	Shapes     []codefacts.Shape
	Declared   []codefacts.Payload
	AvroShapes []codefacts.Shape
	AvroTypes  []AvroType
}

// Encode returns the table, which is nil if the package can have nothing to do with events, and the
// positions of the fields of its types.
func (d *Describer) Encode() (table, fields []byte) {
	if d.Types == nil {
		return nil, nil
	}
	for f, key := range fieldKeys(d.Types) {
		at := d.position(f.Pos())
		fields = fmt.Appendf(fields, "\n%s %q %d %d", key, at.File, at.Line, at.Column)
	}
	for _, file := range d.Files {
		d.declared(file)
	}
	if !d.Events && d.directives == nil {
		return nil, fields
	}
	var text bytes.Buffer
	_ = gob.NewEncoder(&text).Encode(Table{d.shapes, d.directives, d.avro.shapes, d.avroTypes}) // plain data
	return text.Bytes(), fields
}

// Decode is the inverse of [Describer.Encode]. It returns an empty table for damaged data.
func Decode(table []byte) (t Table) {
	if gob.NewDecoder(bytes.NewReader(table)).Decode(&t) != nil {
		return Table{}
	}
	return t
}

func (d *Describer) locateField(v *types.Var, f *codefacts.Field) {
	if v.Pkg() == d.Types {
		f.Position = d.position(v.Pos())
	} else if v.Pkg() != nil {
		if d.keys[v.Pkg()] == nil {
			d.keys[v.Pkg()] = fieldKeys(v.Pkg())
		}
		f.Key = v.Pkg().Path() + " " + d.keys[v.Pkg()][v]
	}
}

// Locate gives the field of an imported type its position, from the encoded fields of each package.
func Locate(f *codefacts.Field, fields map[string][]byte) {
	if path, key, imported := strings.Cut(f.Key, " "); imported {
		_, line, _ := bytes.Cut(fields[path], []byte("\n"+key+" "))
		_, _ = fmt.Fscanf(bytes.NewReader(line), "%q %d %d", &f.Position.File, &f.Position.Line, &f.Position.Column) // zero if not listed
		f.Key = ""
	}
}
