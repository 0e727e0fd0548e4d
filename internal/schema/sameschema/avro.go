package sameschema

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// avroParts returns the root type and each named type that it reaches. Where a type
// is declared does not matter: inline, in a reference or in a protocol.
func avroParts(s *evctl.Schema) ([][]byte, error) {
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil, err
	}
	types := avroTypes{}
	root := types.hoist(AvroDocument(respell(doc.Root)), false)
	if avro.IsProtocol(doc.Root) {
		parsed, err := avro.Parse(s)
		if err != nil {
			return nil, err
		}
		if root = root.Get("schema"); root == nil || parsed.Root.Name != "" {
			root = &jsondoc.Node{Kind: jsondoc.String, Text: parsed.Root.Name}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		if ref, err := jsondoc.Parse(name, s.Refs[name].Text); err == nil {
			types.hoist(AvroDocument(respell(ref.Root)), false)
		}
	}
	return types.reach(root, [][]byte{root.Canonical()}), nil
}

// avroTypes holds declarations by full name. The first declaration of a name wins.
type avroTypes map[string]*jsondoc.Node

// holdsTypes reports whether the member of a type, field or protocol holds types.
func holdsTypes(member string) bool {
	return slices.Contains([]string{"type", "items", "values", "fields", "types", "schema"}, member)
}

// hoist replaces the declarations in a form by their names, and drops the property
// that Java's code generator adds to strings and maps, a null doc, and the name of a type
// that has none in Avro. With field, n is a field or a list of fields.
func (t avroTypes) hoist(n *jsondoc.Node, field bool) *jsondoc.Node {
	for i, item := range n.Items {
		n.Items[i] = t.hoist(item, field)
	}
	named := slices.Contains(avroNamed, n.TextOf("type"))
	n = &jsondoc.Node{Kind: n.Kind, Bool: n.Bool, Text: n.Text, Items: n.Items,
		Members: slices.DeleteFunc(slices.Clone(n.Members), func(m jsondoc.Member) bool {
			return m.Name == "avro.java.string" || m.Name == "doc" && m.Value.Kind == jsondoc.Null || m.Name == "name" && !named && !field
		})}
	for i, m := range n.Members {
		if holdsTypes(m.Name) {
			n.Members[i].Value = t.hoist(m.Value, m.Name == "fields")
		} else if m.Name == "aliases" {
			slices.SortFunc(m.Value.Items, func(a, b *jsondoc.Node) int { return strings.Compare(a.Text, b.Text) })
		}
	}
	switch name := n.Get("name"); {
	case named && name != nil:
		if t[name.Text] == nil {
			t[name.Text] = n
		}
		return name
	case len(n.Members) == 1 && n.Members[0].Name == "type":
		return n.Members[0].Value
	}
	return n
}

// reach appends the declarations that a type uses, each once, and removes them from t.
func (t avroTypes) reach(n *jsondoc.Node, parts [][]byte) [][]byte {
	if declared := t[n.Text]; n.Kind == jsondoc.String && declared != nil {
		delete(t, n.Text)
		return t.reach(declared, append(parts, declared.Canonical()))
	}
	for _, item := range n.Items {
		parts = t.reach(item, parts)
	}
	for _, name := range []string{"type", "items", "values", "fields"} {
		if inner := n.Get(name); inner != nil {
			parts = t.reach(inner, parts)
		}
	}
	return parts
}
