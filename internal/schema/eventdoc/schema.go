package eventdoc

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// formatOf reads a schemaFormat. The format is empty if evctl does not know it.
func formatOf(mediaType string) (_ evctl.Format, openAPI bool) {
	name, parameters, _ := strings.Cut(strings.ToLower(mediaType), ";")
	switch strings.TrimSuffix(strings.TrimSuffix(strings.TrimSpace(name), "+json"), "+yaml") {
	case "application/vnd.aai.asyncapi", "application/schema":
		return evctl.JSON, false
	case "application/vnd.oai.openapi":
		return evctl.JSON, !strings.Contains(parameters, "3.1")
	case "application/vnd.apache.avro":
		return evctl.Avro, false
	case "application/vnd.google.protobuf":
		return evctl.Protobuf, false
	}
	return "", false
}

// An extraction copies one schema with everything that it refers to. It goes on after a
// gap, so that the copy shows every change.
type extraction struct {
	*reader
	nullable    bool             // the keyword of OpenAPI 3.0 counts
	root        *node            // of the schema in its file
	copied      map[*node]string // targets of references, by the name that leads to the copy
	definitions []*node          // targets of a JSON Schema's references
	open        map[*node]bool   // values that are being inlined
	draft       *node            // the $schema of a part whose keywords draft 7 lacks
	gap         *Gap             // the first
}

// schema extracts a payload. n and format may be nil. The schema is returned with a gap too.
func (r *reader) schema(n, format *node, message evctl.Position) (*evctl.Schema, *Gap) {
	x := &extraction{reader: r, copied: map[*node]string{}, open: map[*node]bool{}}
	if !n.isSet() {
		return r.write(evctl.JSON, &node{kind: jsondoc.Object, at: message}), nil
	}
	if wrapper, _ := r.resolve(n); wrapper.get("schema") != nil && (wrapper.get("schemaFormat") != nil || len(wrapper.children) == 1) {
		n, format = wrapper.get("schema"), cmp.Or(wrapper.get("schemaFormat"), format)
	}
	target, gap := r.resolve(n)
	kind := evctl.JSON
	if format.isSet() {
		kind, x.nullable = formatOf(format.text)
	} else if target != nil && target.source.format != "" {
		kind = target.source.format
	}
	if gap.isExternal() && kind == evctl.Protobuf { // which cannot name a URL
		kind = evctl.JSON
	}
	switch kind {
	case evctl.JSON:
		return r.write(kind, x.jsonSchema(n)), x.gap
	case "":
		x.fail(format.gap("write the payload in JSON Schema, Avro or Protobuf", "evctl cannot read the schema format %q", format.text))
	}
	whole := x.inlined(n, 0)
	if kind == evctl.Protobuf && x.gap == nil {
		if whole.is(jsondoc.String) {
			return &evctl.Schema{Format: kind, File: r.doc.File, Text: []byte(whole.text), Extract: &evctl.Extract{Lines: linesOf(whole), Files: r.texts}}, nil
		}
		x.fail(whole.gap("write the text of a .proto file, or refer to one", "found %s, want a Protobuf schema", whole.kind))
	}
	return r.write(kind, whole), x.gap
}

// headers extracts the headers of a message. n may be nil.
func (r *reader) headers(n *node, message evctl.Position) (*evctl.Schema, *Gap) {
	if n.isSet() {
		return r.schema(n, nil, message)
	}
	none := &node{kind: jsondoc.Object, at: message, children: []*node{
		{kind: jsondoc.String, key: "type", text: "object", at: message},
		{kind: jsondoc.Object, key: "properties", at: message},
	}}
	return r.write(evctl.JSON, none), nil
}

func (x *extraction) fail(gap *Gap) { x.gap = joined(x.gap, gap) }

// enter returns a copy of a value without its parts, and whether these may be copied.
func (x *extraction) enter(n *node, depth int) (*node, bool) {
	out := *n
	out.children = nil
	switch x.values++; {
	case n.template:
		x.fail(n.templateGap())
		out.kind = jsondoc.String
	case x.values > maxValues:
		x.fail(n.gap("split the document", "the schemas of the document have more values than the limit of %d", maxValues))
	case depth >= jsondoc.MaxDepth:
		x.fail(n.gap("simplify the schema", "the schema is deeper than the limit of %d", jsondoc.MaxDepth))
	default:
		return &out, true
	}
	return &out, false
}

// each copies a value, with its parts as part returns them; nil leaves a part out.
func (x *extraction) each(n *node, depth int, part func(n *node, depth int) *node) *node {
	out, ok := x.enter(n, depth)
	for i := 0; ok && i < len(n.children); i++ {
		if child := part(n.children[i], depth+1); child != nil {
			child.key, out.children = n.children[i].key, append(out.children, child)
		}
	}
	return out
}

// data copies a value in which $ref has no meaning.
func (x *extraction) data(n *node, depth int) *node { return x.each(n, depth, x.data) }

// resolved returns the target of a reference, or else n.
func (x *extraction) resolved(n *node) *node {
	target, gap := x.resolve(n)
	if gap != nil {
		x.fail(gap)
		return n
	}
	return target
}

// inlined copies a schema in Avro or another format, with each reference replaced by its
// target. Avro declares a named type once, so later references become the name.
func (x *extraction) inlined(n *node, depth int) *node {
	if _, gap := x.resolve(n); gap.isExternal() {
		return gap.asName()
	}
	target := x.resolved(n)
	if name := x.copied[target]; name != "" {
		return &node{kind: jsondoc.String, text: name, at: n.at}
	}
	if x.open[target] {
		x.fail(n.gap("let one of the references lead to a named type", "the reference is part of a cycle of references"))
		return x.data(n, depth)
	}
	x.open[target] = true
	defer delete(x.open, target)
	if name := target.get("name").scalar(); name != "" && slices.Contains([]string{"record", "error", "enum", "fixed"}, target.get("type").scalar()) {
		if space := target.get("namespace").scalar(); space != "" && !strings.Contains(name, ".") {
			name = space + "." + name
		}
		x.copied[target] = name
	}
	return x.each(target, depth, func(part *node, depth int) *node {
		switch part.key {
		case "doc", "example":
			return nil
		case "default":
			return x.data(part, depth)
		}
		return x.inlined(part, depth)
	})
}

// jsonSchema copies a JSON Schema, with the targets of its references under definitions.
func (x *extraction) jsonSchema(n *node) *node {
	for hops := maxHops; n.ref() != nil && !slices.ContainsFunc(n.children, constrains); {
		target, gap := x.target(n.ref(), &hops)
		if gap != nil {
			break // subschema reports it
		}
		n = target
	}
	x.root, x.copied[n] = n, "#"
	root := x.subschema(n, 0)
	definitions := &node{kind: jsondoc.Object, key: "definitions", at: n.at}
	for i := 0; i < len(x.definitions); i++ {
		definition := x.subschema(x.definitions[i], 2)
		definition.key = strings.TrimPrefix(x.copied[x.definitions[i]], definitionsAt)
		definitions.children = append(definitions.children, definition)
	}
	if len(definitions.children) > 0 {
		root.children = append(root.children, definitions)
	}
	x.declareDraft(root)
	return root
}

const definitionsAt = "#/definitions/"

// isDropped reports whether a keyword only documents a schema, or holds targets of references.
func isDropped(keyword string) bool {
	return strings.HasPrefix(keyword, "x-parser-") ||
		slices.Contains([]string{"description", "summary", "example", "examples", "externalDocs", "$comment", "definitions", "$defs"}, keyword)
}

func constrains(m *node) bool { return m.key != "$ref" && !isDropped(m.key) }

func (x *extraction) subschema(n *node, depth int) *node {
	if format := n.get("schemaFormat"); format.is(jsondoc.String) && n.get("schema") != nil {
		if kind, _ := formatOf(format.text); kind != evctl.JSON {
			x.fail(format.gap("use one format for the whole payload", "a JSON Schema refers to a schema in the format %q", format.text))
		}
		n = n.get("schema")
	}
	if n.kind == jsondoc.Array {
		return x.each(n, depth, x.subschema)
	}
	out := x.each(n, depth, func(m *node, below int) *node {
		switch m.key {
		case "$ref":
			return x.reference(n)
		case "$id", "id", "$schema":
			if depth > 0 {
				return nil
			}
		case "properties", "patternProperties", "dependencies", "dependentSchemas":
			return x.each(x.resolved(m), below, x.subschema)
		case "allOf", "anyOf", "oneOf", "not", "if", "then", "else", "items", "prefixItems", "additionalItems", "unevaluatedItems",
			"contains", "additionalProperties", "unevaluatedProperties", "propertyNames", "contentSchema":
			return x.subschema(m, below)
		case "enum", "required":
			m = x.resolved(m)
		}
		if isDropped(m.key) {
			return nil
		}
		return x.data(m, below)
	})
	if kind := out.get("type"); x.nullable && kind.is(jsondoc.String) && out.get("nullable").is(jsondoc.Bool) {
		if nullable := out.get("nullable"); nullable.text == "true" {
			kind.children = []*node{{kind: jsondoc.String, text: kind.text, at: kind.at}, {kind: jsondoc.String, text: "null", at: nullable.at}}
			kind.kind = jsondoc.Array
		}
		out.children = slices.DeleteFunc(out.children, func(m *node) bool { return m.key == "nullable" })
	}
	x.keepMeaning(n, out)
	return out
}

// reference returns the $ref of a schema as it leads to the copy of its target. A pointer
// that the file lacks may count from the payload, as it did in a file of its own.
func (x *extraction) reference(n *node) *node {
	ref := n.ref()
	if ref == nil {
		return x.data(n.get("$ref"), 0)
	}
	hops := maxHops
	target, gap := x.target(ref, &hops)
	if pointer, local := strings.CutPrefix(ref.text, "#"); gap != nil && local && ref.source == x.root.source {
		if inner, _ := x.descend(x.root, pointer, &hops); inner != nil {
			target, gap = inner, nil
		}
	}
	if gap == nil && target.ref() != nil {
		if _, gap = x.follow(target, &hops); hops >= 0 {
			gap = nil // only a cycle: the copy of the target reports the rest
		}
	}
	if gap == nil && target.source.format != "" && target.source.format != evctl.JSON {
		gap = ref.gap("use one format for the whole payload", "a JSON Schema refers to %s", target.source.name)
	}
	if gap.isExternal() && gap.Position == ref.at { // not a pointer that leads through a URL
		return gap.asName()
	}
	if gap != nil {
		x.fail(gap)
		return &node{kind: jsondoc.String, text: ref.text, at: ref.at}
	}
	if x.copied[target] == "" {
		first := definitionsAt + legal(lastName(n))
		name := first
		for i := 2; slices.ContainsFunc(x.definitions, func(d *node) bool { return x.copied[d] == name }); i++ {
			name = fmt.Sprintf("%s.%d", first, i)
		}
		x.copied[target], x.definitions = name, append(x.definitions, target)
	}
	return &node{kind: jsondoc.String, text: x.copied[target], at: ref.at}
}

// write prints a schema with one value on each line.
func (r *reader) write(format evctl.Format, root *node) *evctl.Schema {
	s := &evctl.Schema{Format: format, File: r.doc.File, Extract: &evctl.Extract{Lines: []evctl.Position{root.at}, Files: r.texts}}
	newLine := func(at evctl.Position, depth int) {
		s.Extract.Lines = append(s.Extract.Lines, at)
		s.Text = append(append(s.Text, '\n'), strings.Repeat("  ", min(depth, 20))...)
	}
	var write func(n *node, depth int)
	write = func(n *node, depth int) {
		brackets := "[]"
		switch n.kind {
		case jsondoc.String:
			s.Text = jsondoc.AppendString(s.Text, n.text)
			return
		case jsondoc.Object:
			brackets = "{}"
		case jsondoc.Array:
		default:
			s.Text = append(s.Text, n.text...)
			return
		}
		s.Text = append(s.Text, brackets[0])
		for i, child := range n.children {
			if i > 0 {
				s.Text = append(s.Text, ',')
			}
			if newLine(child.at, depth+1); n.kind == jsondoc.Object {
				s.Text = append(jsondoc.AppendString(s.Text, child.key), ": "...)
			}
			write(child, depth+1)
		}
		if len(n.children) > 0 {
			newLine(n.at, depth)
		}
		s.Text = append(s.Text, brackets[1])
	}
	write(root, 0)
	s.Text = append(s.Text, '\n')
	return s
}

// linesOf returns where the lines of a string stand. Those of a file or of a YAML block
// follow each other; any other string has one position.
func linesOf(n *node) (lines []evctl.Position) {
	number := n.at.Line
	if n.source.format != evctl.Protobuf {
		number++
	}
	_, rest := n.source.line(number)
	for text := range strings.Lines(n.text) {
		var line []byte
		line, rest, _ = bytes.Cut(rest, []byte("\n"))
		at, text := n.at, strings.TrimSpace(text)
		if string(bytes.TrimSpace(line)) == text {
			column := bytes.Index(line, []byte(text)) + 1
			at = evctl.Position{File: at.File, Line: number, Column: column, EndLine: number, EndColumn: column + len(text)}
		}
		lines, number = append(lines, at), number+1
	}
	return lines
}
