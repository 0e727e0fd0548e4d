package codefacts

import (
	"strings"

	"github.com/evctl/evctl"
)

// A Payload is a value that becomes the payload of an event, or that one is decoded into.
type Payload struct {
	Position evctl.Position   // of the call or the directive
	Via      []evctl.Position // the other calls that it depends on
	Function string           // that holds the position
	Chain    []string         // the functions on the way to it; an earlier release may have reported it in any of them
	Consumer bool
	Declared bool     // by //evctl:event
	Events   []string // one; for a consumer, all that can reach the call; nil if not known
	Version  int      // 0 if it is not known
	Shapes   []Shape  // the table that Shape, Shape.Elem and Field.Shape index
	Shape    int
	Unknown  string // what could not be followed; Shapes is nil if that is the type
	Doubt    string // why a change may have taken names from a JVM class, although the shapes do not show it
	// AvroShapes is like Shapes, with the names of an Avro record and the payload's own shape first.
	// It is nil unless the type has such names, and may be encoded with them.
	AvroShapes []Shape

	// Message is set for the body of a broker's message. Only the schemas tell its event, and
	// whether they describe the body or the member of it that holds Inner.
	Message  bool
	Names    [][]string // event types or topics that may name the event, the most specific first
	NamedBy  string     // the member of a producer's body that holds the first of Names, if one does
	Settings []string   // what a producer's topic is called in its configuration, if it is no constant
	Member   string
	Inner    *Payload
	// EnvelopeOnly is set if //evctl:event or an outbox insert stands for Inner. The payload then only tells the envelope's field names.
	EnvelopeOnly bool
}

// A Shape is how encoding/json treats a Go type, or Jackson a class.
type Shape struct {
	Type          string // with import paths; empty if the type has no name
	Name          string // for people
	Writes, Reads JSONKind
	Nullable      bool
	Integer       bool    // a number never has a fraction
	Format        string  // of a string, as JSON Schema names it
	Broken        bool    // the type or that of its elements does not compile
	Unknown       string  // why the JSON of an Opaque shape is not known; may be empty
	Elem          int     // of a pointer, an array or a map
	Fields        []Field // of a struct
}

// BaseName returns the name without type arguments.
func (s Shape) BaseName() string {
	name, _, _ := strings.Cut(s.Name, "[")
	return name
}

// A Field is a member of the object that a struct is encoded as.
type Field struct {
	Name     string // in JSON
	Go       string
	Optional bool // some values are written without the member
	Shape    int
	Position evctl.Position // zero outside the repository
	Key      string         // import path, a space, and the name under which that package lists the position
}

// A JSONKind is what stands for a Go type in JSON.
type JSONKind string

// The kinds.
const (
	Opaque  JSONKind = "" // an interface, raw JSON, or a type with methods of its own
	Pointer JSONKind = "pointer"
	Boolean JSONKind = "boolean"
	Number  JSONKind = "number"
	String  JSONKind = "string"
	Array   JSONKind = "array"
	Struct  JSONKind = "struct"
	Map     JSONKind = "map"
	Several JSONKind = "several" // decoded from more than one JSON type, and without fields
)

// Resolve follows pointers from a shape, and returns the shape behind them and its kind in the
// payload's direction.
func (p Payload) Resolve(shape int) (Shape, JSONKind) {
	nullable := false
	for range p.Shapes { // type P *P never ends
		s := p.Shapes[shape]
		kind := s.Writes
		if p.Consumer {
			kind = s.Reads
		}
		if s.Nullable = s.Nullable || nullable; kind != Pointer {
			return s, kind
		}
		shape, nullable = s.Elem, true
	}
	return p.Shapes[shape], Opaque
}

// Parts returns the fields and the names of the payload's types, nested ones included, and whether
// all those types are known. The names have no type arguments.
func (p Payload) Parts() (fields []Field, names []string, complete bool) {
	complete = p.Shapes != nil
	if p.Inner != nil {
		fields, names, complete = p.Inner.Parts()
	}
	seen := map[int]bool{}
	var visit func(shape int)
	visit = func(shape int) {
		if seen[shape] {
			return
		}
		seen[shape] = true
		s, kind := p.Resolve(shape)
		names = append(names, s.BaseName())
		switch kind {
		case Opaque:
			complete = complete && p.Inner != nil
		case Array, Map:
			visit(s.Elem)
		case Struct:
			fields = append(fields, s.Fields...)
			for _, f := range s.Fields {
				visit(f.Shape)
			}
		}
	}
	if p.Shapes != nil {
		visit(p.Shape)
	}
	return fields, names, complete
}
