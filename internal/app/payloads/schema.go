package payloads

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// An OpenPart is a place where a written schema accepts any value, because the JSON of its type is not known.
type OpenPart struct {
	Path string // a JSON pointer, with * for every element
	Type string
}

// Schema returns a JSON Schema that accepts all that a producer's type writes. It reads only
// the shapes, so the language of the type does not matter. The draft is 7, the latest that AWS Glue has.
func Schema(p codefacts.Payload, title string) (text []byte, open []OpenPart) {
	w := newSchemaWriter(p)
	schema := object{{"$schema", "http://json-schema.org/draft-07/schema#"}, {"title", title}}
	schema = append(schema, w.inline(w.target(p.Shape), "")...)
	if w.defs != nil {
		schema = append(schema, member{"definitions", w.defs})
	}
	return []byte(jsonText(schema, "") + "\n"), w.open
}

// A schemaWriter writes one schema. The keys of its maps are indexes of shapes.
type schemaWriter struct {
	codefacts.Payload
	seen, shared map[int]bool
	refs         map[int]string
	defs         object
	open         []OpenPart
}

func newSchemaWriter(p codefacts.Payload) *schemaWriter {
	w := &schemaWriter{Payload: p, seen: map[int]bool{}, shared: map[int]bool{}, refs: map[int]string{}}
	root := w.target(p.Shape)
	w.findShared(root, nil)
	w.refs[root] = "#"
	return w
}

// target returns the shape behind any pointers.
func (w *schemaWriter) target(shape int) int {
	for range w.Shapes { // type P *P never ends
		if w.Shapes[shape].Writes != codefacts.Pointer {
			break
		}
		shape = w.Shapes[shape].Elem
	}
	return shape
}

// findShared marks the shapes that get a definition: repeated structs, and whatever holds itself.
func (w *schemaWriter) findShared(shape int, holders []int) {
	shape = w.target(shape)
	s := w.Shapes[shape]
	isRepeated := w.seen[shape] && s.Writes == codefacts.Struct
	if isRepeated || slices.Contains(holders, shape) {
		w.shared[shape] = true
		return
	}
	w.seen[shape] = true
	switch s.Writes {
	case codefacts.Array, codefacts.Map:
		w.findShared(s.Elem, append(holders, shape))
	case codefacts.Struct:
		for _, f := range s.Fields {
			w.findShared(f.Shape, nil)
		}
	}
}

// value returns the schema of a shape, or a reference to it.
func (w *schemaWriter) value(shape int, path string) object {
	target := w.target(shape)
	if !w.shared[target] {
		return w.inline(shape, path)
	}
	if w.refs[target] == "" {
		w.define(target, path)
	}
	ref := object{{"$ref", w.refs[target]}}
	if target == shape {
		return ref
	}
	return object{{"anyOf", []any{ref, object{{"type", "null"}}}}}
}

var notInDefinitionName = regexp.MustCompile(`[^A-Za-z0-9.]+`)

func (w *schemaWriter) define(shape int, path string) {
	index := len(w.defs)
	name := notInDefinitionName.ReplaceAllString(w.Shapes[shape].Name, "_")
	if slices.ContainsFunc(w.defs, func(m member) bool { return m.name == name }) {
		name = fmt.Sprintf("%s-%d", name, index)
	}
	w.refs[shape] = "#/definitions/" + name
	w.defs = append(w.defs, member{name: name})
	schema := w.inline(shape, path) // may add to w.defs
	w.defs[index].value = schema
}

func (w *schemaWriter) inline(shape int, path string) object {
	s, kind := w.Resolve(shape)
	if kind == codefacts.Opaque || kind == codefacts.Several {
		w.open = append(w.open, OpenPart{path, s.Name})
		return object{{"description", "Left open: the JSON of " + s.Name + " is not known."}}
	}
	schema := object{{"type", typeKeyword(s)}}
	switch {
	case kind == codefacts.Struct:
		return append(schema, w.properties(s, path)...)
	case kind == codefacts.Array:
		return append(schema, member{"items", w.value(s.Elem, path+"/*")})
	case kind == codefacts.Map:
		return append(schema, member{"additionalProperties", w.value(s.Elem, path+"/*")})
	case s.Format != "":
		return append(schema, member{"format", s.Format})
	}
	return schema
}

func (w *schemaWriter) properties(s codefacts.Shape, path string) object {
	var properties object
	var required []any
	for _, f := range s.Fields {
		schema := w.value(f.Shape, path+"/"+jsondoc.EscapePointer(f.Name))
		properties = append(properties, member{f.Name, schema})
		if !f.Optional {
			required = append(required, f.Name)
		}
	}
	if required == nil {
		return object{{"properties", properties}}
	}
	return object{{"properties", properties}, {"required", required}}
}

func typeKeyword(s codefacts.Shape) any {
	if s.Nullable {
		return []any{typeName(s), "null"}
	}
	return typeName(s)
}

func typeName(s codefacts.Shape) string {
	if s.Writes == codefacts.Number && s.Integer {
		return "integer"
	}
	return jsonKind(s.Writes).String()
}

// A literal is a value that is JSON text already.
type literal string

// An object is a JSON object that keeps the order of its members.
type object []member

type member struct {
	name  string
	value any // a string, a literal, an object or a []any
}

// jsonText gives an object several lines only if a member is an object too.
func jsonText(value any, indent string) string {
	var parts []string
	switch value := value.(type) {
	case literal:
		return string(value)
	case []any:
		for _, item := range value {
			parts = append(parts, jsonText(item, indent))
		}
		return "[" + strings.Join(parts, ", ") + "]"
	case object:
		inner := indent + "  "
		isNested := false
		for _, m := range value {
			_, isObject := m.value.(object)
			isNested = isNested || isObject
			parts = append(parts, jsonText(m.name, "")+": "+jsonText(m.value, inner))
		}
		if isNested {
			return "{\n" + inner + strings.Join(parts, ",\n"+inner) + "\n" + indent + "}"
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return string(jsondoc.AppendString(nil, value.(string)))
}
