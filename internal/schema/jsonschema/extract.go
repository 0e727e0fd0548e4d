package jsonschema

import (
	"bytes"
	"net/url"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// markAll marks what is needed of the document. What x.schema then writes is
// without what none of the values comes to: properties of other names, keywords
// about other kinds of value, definitions that nothing left refers to, and
// annotations. Whatever is left is as it was, so each of the values is judged as by
// the whole. It returns false where that cannot be shown by a quick check of the text:
// then the document has to be taken whole.
//
// The names that a schema knows do not depend on what is cut, unless a schema
// counts against a value or may have a tag; policy says whether they matter.
func (x *extractor) markAll(doc *jsondoc.Document, uri string, dialect Dialect, values *reach, policy evctl.Policy) bool {
	x.marks.reset(doc)
	*x = extractor{doc: doc, base: uri, dialect: dialect, named: policy != evctl.Strict, marks: x.marks, writing: writing{x.text[:0]}}
	if id := identifier(doc.Root, dialect); id != "" {
		x.base = Join(uri, id)
	}
	x.mark(doc.Root, values)
	return !x.lost && !(x.named && (x.negates || x.chooses && x.mayHaveTag()))
}

// mayHaveTag reports whether the marked schemas may list values for one name twice,
// or exclude some.
func (x *extractor) mayHaveTag() bool {
	listed := map[string]bool{}
	for _, properties := range x.properties {
		for _, m := range properties.Members {
			lists, excludes := x.mayList(m.Value, maxListDepth)
			if excludes || lists && listed[m.Name] {
				return true
			}
			listed[m.Name] = listed[m.Name] || lists
		}
	}
	return false
}

// maxListDepth bounds the schemas in one another that mayList looks through.
const maxListDepth = 4

// mayList reports whether a schema may allow just a few values, or all but a few.
func (x *extractor) mayList(n *jsondoc.Node, depth int) (lists, excludes bool) {
	var inPlace []*jsondoc.Node
	for _, m := range n.Members {
		switch m.Name {
		case "const", "enum":
			lists = true
		case "type":
			lists = lists || admitsType(m.Value, "null") || admitsType(m.Value, "boolean")
			excludes = excludes || admitsType(m.Value, "array") && admitsType(m.Value, "object")
		case "not", "if", "$dynamicRef", "$recursiveRef":
			excludes = true
		case "allOf", "anyOf", "oneOf":
			inPlace = append(inPlace, m.Value.Items...)
		case "$ref":
			pointer, inside := x.within(m.Value.Text)
			target, found := x.doc.Root.At(pointer)
			inPlace, excludes = append(inPlace, target), excludes || !inside || !found
		}
	}
	for _, part := range inPlace {
		if depth == 0 || excludes {
			return true, true
		}
		more, others := x.mayList(part, depth-1)
		lists, excludes = lists || more, others
	}
	return lists, excludes
}

// An extractor cuts one document after the other in the same room. The zero value
// is ready to use.
type extractor struct {
	doc        *jsondoc.Document
	base       string
	dialect    Dialect
	named      bool            // names that are known matter
	negates    bool            // a schema counts against a value
	chooses    bool            // there are alternatives
	properties []*jsondoc.Node // of the marked schemas
	lost       bool            // something was found that the extractor cannot follow
	marks      marks
	writing
	placed bool // the text refers by address
}

// mark marks the schema and all that such a value can come to from it. Without
// values none comes to it, but the names in it count.
func (x *extractor) mark(n *jsondoc.Node, values *reach) {
	if !isSchema(n) || x.lost {
		return
	}
	mark := x.marks.put(n)
	if mark.met && slices.Contains(mark.shapes, values) {
		return
	}
	if properties := n.Get("properties"); properties != nil && !mark.met {
		x.properties = append(x.properties, properties)
	}
	mark.met, mark.shapes = true, append(mark.shapes, values)
	if values != nil {
		mark.kinds |= values.kinds
	}
	if n != x.doc.Root && isResource(n) {
		x.lost = true
	}
	if raw := refOf(n, "$ref"); raw != "" {
		x.follow(raw, values)
		if x.dialect < Draft2019 {
			return
		}
	}
	for _, m := range n.Members {
		switch m.Name {
		case "not", "if", "dependencies", "dependentSchemas":
			x.negates = true
		case "anyOf", "oneOf", "contains":
			x.chooses = true
		case "$dynamicRef", "$recursiveRef", "$dynamicAnchor", "$recursiveAnchor", "contentSchema":
			x.lost = true
		}
		x.below(mark, m, values)
	}
}

// isResource reports whether the schema may have an address or a draft of its own.
func isResource(n *jsondoc.Node) bool {
	return n.TextOf("$id") != "" || n.TextOf("id") != "" || n.TextOf("$schema") != ""
}

// below marks the schemas in a schema's keyword.
func (x *extractor) below(schema *mark, m jsondoc.Member, values *reach) {
	a := applicatorOf(m.Name)
	switch {
	case a.shape == 0 || m.Name == "$defs" || m.Name == "definitions" || x.idle(schema, m.Name):
	case m.Name == "properties":
		if values != nil {
			for name, below := range values.members {
				x.mark(m.Value.Get(name), below)
			}
		}
	case inPlace(m.Name):
		x.each(m.Value, a.shape, values)
	case m.Name == "propertyNames":
		x.mark(m.Value, names)
	case strings.HasSuffix(m.Name, "Properties"):
		if x.named {
			x.each(m.Value, a.shape, nil)
		}
		if values != nil {
			for _, below := range values.members {
				x.each(m.Value, a.shape, below)
			}
		}
	default: // of items
		if values != nil {
			x.each(m.Value, a.shape, values.items)
		} else {
			x.each(m.Value, a.shape, nil)
		}
	}
}

// each marks the schemas that a keyword's value is or holds.
func (x *extractor) each(v *jsondoc.Node, s shape, values *reach) {
	switch {
	case v.Kind == jsondoc.Array && s&list != 0:
		for _, item := range v.Items {
			x.mark(item, values)
		}
	case s&named != 0:
		for _, sub := range v.Members {
			x.mark(sub.Value, values)
		}
	default:
		x.mark(v, values)
	}
}

// inPlace reports whether a keyword applies its schemas to the value itself.
func inPlace(keyword string) bool {
	switch keyword {
	case "allOf", "anyOf", "oneOf", "not", "if", "then", "else", "dependencies", "dependentSchemas":
		return true
	}
	return false
}

// idle reports whether the keyword speaks of values of a kind that does not
// come to the schema. Where known names matter, all keywords count.
func (x *extractor) idle(schema *mark, keyword string) bool {
	kind, ok := speaksOf(keyword)
	return ok && !x.named && !schema.kinds.has(kind)
}

// speaksOf returns the kind of value that the keyword speaks of, if it is one.
func speaksOf(keyword string) (jsondoc.Kind, bool) {
	switch keyword {
	case "minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum", "multipleOf":
		return jsondoc.Number, true
	case "minLength", "maxLength", "pattern", "contentEncoding", "contentMediaType":
		return jsondoc.String, true
	case "items", "prefixItems", "additionalItems", "unevaluatedItems", "contains", "minContains", "maxContains",
		"minItems", "maxItems", "uniqueItems":
		return jsondoc.Array, true
	case "properties", "patternProperties", "additionalProperties", "unevaluatedProperties", "propertyNames", "required",
		"minProperties", "maxProperties", "dependencies", "dependentSchemas", "dependentRequired":
		return jsondoc.Object, true
	}
	return 0, false
}

// follow marks the target of a reference, and the way to it. A target outside
// the document is left to the libraries, as is one that does not exist.
func (x *extractor) follow(raw string, values *reach) {
	pointer, inside := x.within(raw)
	switch {
	case !inside:
		x.lost = x.lost || !x.alone()
		return
	case pointer == "/" || pointer != "" && pointer[0] != '/': // an anchor may stand anywhere
		x.lost = true
		return
	}
	n, way := x.doc.Root, make([]*jsondoc.Node, 0, 8)
	if pointer != "" {
		for token := range strings.SplitSeq(pointer[1:], "/") {
			next := n.Child(token)
			if next == nil {
				return
			}
			if way = append(way, n); n != x.doc.Root && n.Kind == jsondoc.Object && isResource(n) {
				x.lost = true
			}
			n = next
		}
	}
	for _, p := range append(way, n) {
		x.marks.put(p).passed = true
	}
	x.mark(n, values)
}

// within returns the fragment of a reference into the document itself.
func (x *extractor) within(raw string) (pointer string, inside bool) {
	address, fragment, _ := strings.Cut(raw, "#")
	if address != "" && withoutFragment(Join(x.base, address)) != x.base {
		return "", false
	}
	pointer, err := url.PathUnescape(fragment)
	if err != nil {
		return fragment, true
	}
	return pointer, true
}

// alone reports whether no schema but the root can have an address.
func (x *extractor) alone() bool {
	keyword := []byte(`"$id"`)
	if x.dialect == Draft4 {
		keyword = []byte(`"id"`)
	}
	own := 0
	if identifier(x.doc.Root, x.dialect) != "" {
		own = 1
	}
	return bytes.Count(x.doc.Text, keyword) <= own && !bytes.Contains(x.doc.Text, []byte(`\u`))
}

// schema writes a schema without what is not marked. Of a schema that is only
// passed by it keeps the way.
func (x *extractor) schema(n *jsondoc.Node) {
	mark := x.marks.at(n)
	switch {
	case n.Kind != jsondoc.Object:
		x.copy(x.doc, n)
		return
	case mark == nil:
		x.text = append(x.text, "{}"...)
		return
	}
	hidden := !mark.met || x.dialect < Draft2019 && hasRef(n)
	x.text = append(x.text, '{')
	for _, m := range n.Members {
		switch {
		case x.passes(m.Value):
		case hidden && !strings.HasPrefix(m.Name, "$") && m.Name != "id", annotates(m.Name),
			m.Name == "$defs", m.Name == "definitions", x.idle(mark, m.Name):
			continue
		}
		x.member(m.Name)
		x.value(m)
	}
	x.text = append(x.text, '}')
}

func (x *extractor) passes(n *jsondoc.Node) bool {
	mark := x.marks.at(n)
	return mark != nil && mark.passed
}

// annotates reports whether a keyword says nothing of any value.
func annotates(keyword string) bool {
	switch keyword {
	case "title", "description", "$comment", "examples", "default", "markdownDescription":
		return true
	}
	return strings.HasPrefix(keyword, "x-") && keyword != openEnum
}

// value writes a keyword's value, schemas cut.
func (x *extractor) value(m jsondoc.Member) {
	a := applicatorOf(m.Name)
	n := m.Value
	x.placed = x.placed || m.Name == "$ref" && !strings.HasPrefix(n.Text, "#")
	switch {
	case a.shape&single != 0 && isSchema(n):
		x.schema(n)
	case a.shape == 0 && !x.passes(n):
		x.copy(x.doc, n)
	case n.Kind == jsondoc.Array:
		x.text = append(x.text, '[')
		for _, item := range n.Items {
			x.next()
			x.schema(item)
		}
		x.text = append(x.text, ']')
	case a.shape&named != 0:
		x.text = append(x.text, '{')
		for _, sub := range n.Members {
			if x.marks.at(sub.Value) != nil || m.Name == "dependencies" && !isSchema(sub.Value) {
				x.member(sub.Name)
				x.schema(sub.Value)
			}
		}
		x.text = append(x.text, '}')
	default: // an object under an unknown keyword, passed by
		x.schema(n)
	}
}
