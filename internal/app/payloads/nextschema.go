package payloads

import (
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Revision is a schema that has been updated to fit a type.
type Revision struct {
	Text    []byte     // nil if the schema needs no update
	Open    []OpenPart // of the added parts
	Removed []string   // the paths of the properties that the type does not write
}

// NextSchema updates a schema to fit a producer's type. The schema is edited, and not generated
// again, so that hand-written constraints and descriptions stay.
func (c *Checker) NextSchema(p codefacts.Payload, newest *evctl.Schema) (Revision, error) {
	if !isJSONFile(newest) {
		return Revision{}, errors.New("the file is not a JSON Schema in JSON syntax")
	}
	doc, err := jsondoc.Parse(newest.File, newest.Text)
	if err != nil {
		return Revision{}, err
	}
	revision := revise(p, doc)
	next := *newest
	if revision.Text != nil {
		next.Text = revision.Text
	}
	root := c.view(&next)
	if root.schema == nil {
		return Revision{}, errors.New("the updated schema does not compile")
	}
	for _, remark := range compare(p, []view{root}).remarks {
		if remark.kind != undecided {
			return Revision{}, fmt.Errorf("%s, and that part of the schema is combined from several schemas or files", remark.message)
		}
	}
	return revision, nil
}

func isJSONFile(s *evctl.Schema) bool {
	return s.Format == evctl.JSON && s.Extract == nil && strings.EqualFold(path.Ext(s.File), ".json")
}

// A schemaEditor collects the edits that make a schema fit a type.
type schemaEditor struct {
	*schemaWriter // writes the new parts
	doc           *jsondoc.Document
	shapeOf       map[*jsondoc.Node]int    // by the target of a $ref
	replaced      map[*jsondoc.Node]any    // a nil value deletes the node
	added         map[*jsondoc.Node]object // further members of an object
	removed       []string
}

func revise(p codefacts.Payload, doc *jsondoc.Document) Revision {
	e := schemaEditor{schemaWriter: newSchemaWriter(p), doc: doc, replaced: map[*jsondoc.Node]any{}, added: map[*jsondoc.Node]object{}}
	root := e.target(p.Shape)
	e.shapeOf = map[*jsondoc.Node]int{doc.Root: root}
	definitions := doc.Root.Get("definitions")
	if definitions != nil {
		e.defs, _ = e.edited(definitions).(object) // a new definition must not take one of these names
	}
	existing := len(e.defs)
	e.update(doc.Root, root, "")
	if len(e.replaced)+len(e.added) == 0 {
		return Revision{}
	}
	if definitions != nil {
		e.added[definitions] = e.defs[existing:]
	} else if e.defs != nil {
		e.added[doc.Root] = object{{name: "definitions", value: e.defs}}
	}
	return Revision{Text: []byte(jsonText(e.edited(doc.Root), "") + "\n"), Open: e.open, Removed: e.removed}
}

// update fits one subschema to a shape.
func (e *schemaEditor) update(node *jsondoc.Node, shape int, path string) {
	s, kind := e.Resolve(shape)
	types, branches := typeNames(node), node.ItemsOf("anyOf")
	isCombined := branches != nil || node.Get("allOf") != nil || node.Get("oneOf") != nil
	switch {
	case kind == codefacts.Opaque || kind == codefacts.Several: // the type says nothing about this part
	case node.Get("$ref") != nil:
		e.updateReference(node, shape, path)
	case len(branches) == 2 && branches[1].TextOf("type") == "null": // as Schema writes a pointer to a definition
		e.update(branches[0], e.target(shape), path)
	case isCombined: // no branch is known to be the place of a field
	case types != nil && !slices.Contains(types, any(typeName(s))) && !slices.Contains(types, any(jsonKind(kind).String())):
		e.replaced[node] = e.inline(shape, path)
	default:
		// Only a pointer adds null. An author who has ruled out null for a slice knows that the slice is never nil.
		isNilPointer := s.Nullable && e.target(shape) != shape
		if isNilPointer && types != nil && !slices.Contains(types, "null") {
			e.replaced[node.Get("type")] = append(types, "null")
		}
		switch {
		case kind == codefacts.Struct && node.Get("properties") != nil:
			e.updateProperties(node, s, path)
		case kind == codefacts.Array && node.Get("items") != nil:
			e.update(node.Get("items"), s.Elem, path+"/*")
		case kind == codefacts.Map && node.Get("additionalProperties") != nil:
			e.update(node.Get("additionalProperties"), s.Elem, path+"/*")
		}
	}
}

// updateReference updates the target of a $ref once. A target in another file stays as it is.
func (e *schemaEditor) updateReference(node *jsondoc.Node, shape int, path string) {
	ref, target := node.TextOf("$ref"), e.target(shape)
	pointer, isLocal := strings.CutPrefix(ref, "#")
	definition, exists := e.doc.Root.At(pointer)
	if !isLocal || !exists {
		return
	}
	first, isUpdated := e.shapeOf[definition]
	if !isUpdated {
		e.shapeOf[definition], e.refs[target] = target, ref
		e.update(definition, target, path)
		return
	}
	kind := e.Shapes[target].Writes
	isOtherStruct := kind == codefacts.Struct && first != target
	if isOtherStruct || kind != e.Shapes[first].Writes { // two fields no longer share a type
		e.replaced[node] = e.value(shape, path)
	}
}

// updateProperties adds and removes properties. No property becomes required, because older events may lack it.
func (e *schemaEditor) updateProperties(node *jsondoc.Node, s codefacts.Shape, path string) {
	properties := node.Get("properties")
	isWritten, isAlwaysWritten := map[string]bool{}, map[string]bool{}
	for _, f := range s.Fields {
		isWritten[f.Name], isAlwaysWritten[f.Name] = true, !f.Optional
		fieldPath := path + "/" + jsondoc.EscapePointer(f.Name)
		if property := properties.Get(f.Name); property != nil {
			e.update(property, f.Shape, fieldPath)
		} else {
			e.added[properties] = append(e.added[properties], member{name: f.Name, value: e.value(f.Shape, fieldPath)})
		}
	}
	for _, property := range properties.Members {
		if !isWritten[property.Name] {
			e.replaced[property.Value] = nil
			e.removed = append(e.removed, path+"/"+jsondoc.EscapePointer(property.Name))
		}
	}
	for _, name := range node.ItemsOf("required") {
		if !isAlwaysWritten[name.Text] {
			e.replaced[name] = nil
		}
	}
}

// typeNames returns the strings of the keyword "type".
func typeNames(node *jsondoc.Node) (names []any) {
	if name := node.TextOf("type"); name != "" {
		return []any{name}
	}
	for _, item := range node.ItemsOf("type") {
		names = append(names, item.Text)
	}
	return names
}

// edited returns a node with the edits applied, as a value for jsonText, or nil if the node is deleted.
func (e *schemaEditor) edited(node *jsondoc.Node) any {
	if value, isReplaced := e.replaced[node]; isReplaced {
		return value
	}
	switch node.Kind {
	case jsondoc.Object:
		var members object
		for _, m := range node.Members {
			if value := e.edited(m.Value); value != nil {
				members = append(members, member{name: m.Name, value: value})
			}
		}
		return append(members, e.added[node]...)
	case jsondoc.Array:
		var items []any
		for _, item := range node.Items {
			if value := e.edited(item); value != nil {
				items = append(items, value)
			}
		}
		return items
	}
	return literal(e.doc.Source(node))
}
