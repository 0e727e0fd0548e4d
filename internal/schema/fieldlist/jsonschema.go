package fieldlist

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// JSONSchema returns a group for the top level and for each definition that has properties.
func JSONSchema(text []byte) ([]*Group, error) {
	groups, err := list(text, func(l *lister, root *jsondoc.Node) { l.definition(root.TextOf("title"), root) })
	return slices.DeleteFunc(groups, func(g *Group) bool { return g.Fields == nil }), err
}

func (l *lister) definition(name string, schema *jsondoc.Node) {
	l.properties(l.group(name, schema.TextOf("description")), "", "", schema)
}

// properties lists what a schema at a path declares. branch names the keyword that makes it conditional.
func (l *lister) properties(g *Group, path, branch string, schema *jsondoc.Node) {
	parent := ""
	if path = Short(path); path != "" {
		parent = path + "."
	}
	required := map[string]bool{}
	for _, name := range schema.ItemsOf("required") {
		required[name.Text] = true
	}
	for _, keyword := range schema.Members {
		subschemas := append([]*jsondoc.Node{keyword.Value}, keyword.Value.Items...) // one, or a list
		switch keyword.Name {
		case "properties", "patternProperties":
			for _, p := range keyword.Value.Members {
				field := Field{Parent: parent, Name: p.Name, Type: cmp.Or(jsonType(p.Value), "any"), Doc: l.description(p.Value)}
				if required[p.Name] {
					field.Notes = []string{"required"}
				}
				if branch != "" {
					field.Notes = append(field.Notes, "under "+branch)
				}
				field.Notes = append(field.Notes, defaultOf(p.Value)...)
				g.Fields = append(g.Fields, field)
				l.properties(g, parent+p.Name, branch, p.Value)
			}
		case "$defs", "definitions":
			for _, d := range keyword.Value.Members {
				l.definition(d.Name, d.Value)
			}
		case "dependentSchemas", "dependencies":
			for _, d := range keyword.Value.Members {
				l.properties(g, path, keyword.Name, d.Value)
			}
		case "additionalProperties", "unevaluatedProperties":
			l.properties(g, parent+"*", branch, keyword.Value)
		case "items", "prefixItems", "additionalItems", "unevaluatedItems", "contains":
			for _, s := range subschemas {
				l.properties(g, path+"[]", branch, s)
			}
		case "allOf":
			for _, s := range subschemas {
				l.properties(g, path, branch, s)
			}
		case "oneOf", "anyOf", "then", "else":
			for _, s := range subschemas {
				l.properties(g, path, keyword.Name, s)
			}
		}
	}
}

// description falls back to that of a definition in the same text.
func (l *lister) description(schema *jsondoc.Node) string {
	var target *jsondoc.Node
	if pointer, local := strings.CutPrefix(schema.TextOf("$ref"), "#"); local {
		target, _ = l.doc.Root.At(pointer)
	}
	return cmp.Or(schema.TextOf("description"), schema.TextOf("title"), target.TextOf("description"))
}

// jsonType returns "" for a schema that names no type.
func jsonType(schema *jsondoc.Node) string {
	value := func(n *jsondoc.Node) string { return string(n.Canonical()) }
	either := func(texts []string) string { return strings.Join(slices.Compact(texts), " | ") }
	switch {
	case schema == nil:
		return ""
	case schema.Kind == jsondoc.Bool && !schema.Bool:
		return "not allowed"
	case schema.Get("const") != nil:
		return Short(value(schema.Get("const")))
	}
	types := each(schema.ItemsOf("type"), func(n *jsondoc.Node) string { return n.Text })
	if types == nil {
		types = []string{schema.TextOf("type")}
	}
	if i := slices.Index(types, "array"); i >= 0 {
		types[i] = "array<" + cmp.Or(jsonType(schema.Get("items")), "any") + ">"
	}
	spelled := cmp.Or(schema.TextOf("$ref"), either(each(schema.ItemsOf("enum"), value)), either(types))
	if spelled == "" {
		spelled = cmp.Or(either(each(slices.Concat(schema.ItemsOf("oneOf"), schema.ItemsOf("anyOf")), jsonType)), strings.Join(each(schema.ItemsOf("allOf"), jsonType), " & "))
	}
	if format := schema.TextOf("format"); format != "" {
		spelled += " (" + format + ")"
	}
	return Short(spelled)
}
