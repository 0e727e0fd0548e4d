package sameschema

import (
	"bytes"
	"maps"
	"slices"
	"strconv"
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
	root := types.hoist(AvroDocument(doc.Root), false)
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
			types.hoist(AvroDocument(ref.Root), false)
		}
	}
	return types.reach(root, [][]byte{root.Canonical()}), nil
}

// avroTypes holds declarations by full name: the first of a name, and each that differs from
// the first. Readers disagree on which of them holds, so all count.
type avroTypes map[string][]avroDeclaration

type avroDeclaration struct {
	node *jsondoc.Node
	text []byte
}

// declare returns what stands for a declaration: its name, with its number if it differs from the first.
func (t avroTypes) declare(name, n *jsondoc.Node) *jsondoc.Node {
	earlier, text := t[name.Text], n.Canonical()
	if len(earlier) > 0 && bytes.Equal(earlier[0].text, text) {
		return name
	}
	if t[name.Text] = append(earlier, avroDeclaration{n, text}); len(earlier) == 0 {
		return name
	}
	return &jsondoc.Node{Kind: jsondoc.Array, Items: []*jsondoc.Node{name, {Kind: jsondoc.Number, Text: strconv.Itoa(len(earlier))}}}
}

// avroIntegers are the members of a type in which readers take 2, and ignore or refuse 2.0.
var avroIntegers = []string{"precision", "scale", "size"}

// holdsTypes reports whether the member of a type, field or protocol holds types.
func holdsTypes(member string) bool {
	return slices.Contains([]string{"type", "items", "values", "fields", "types", "schema"}, member)
}

// hoist replaces the declarations in a form by their names, respells numbers, and drops the property
// that Java's code generator adds to strings and maps, a null doc, and the name of a type
// that has none in Avro. With field, n is a field or a list of fields.
func (t avroTypes) hoist(n *jsondoc.Node, field bool) *jsondoc.Node {
	for i, item := range n.Items {
		n.Items[i] = t.hoist(item, field)
	}
	named := !field && slices.Contains(avroNamed, n.TextOf("type"))
	n = &jsondoc.Node{Kind: n.Kind, Bool: n.Bool, Text: n.Text, Items: n.Items,
		Members: slices.DeleteFunc(slices.Clone(n.Members), func(m jsondoc.Member) bool {
			return m.Name == "avro.java.string" || m.Name == "doc" && m.Value.Kind == jsondoc.Null || m.Name == "name" && !named && !field
		})}
	for i, m := range n.Members {
		if holdsTypes(m.Name) {
			n.Members[i].Value = t.hoist(m.Value, m.Name == "fields")
		} else if m.Name == "aliases" {
			slices.SortFunc(m.Value.Items, func(a, b *jsondoc.Node) int { return strings.Compare(a.Text, b.Text) })
		} else if field || !slices.Contains(avroIntegers, m.Name) {
			respell(m.Value)
		}
	}
	switch name := n.Get("name"); {
	case named && name != nil:
		return t.declare(name, n)
	case len(n.Members) == 1 && n.Members[0].Name == "type":
		return n.Members[0].Value
	}
	return n
}

// reach appends the declarations that a type uses, each once, and removes them from t.
func (t avroTypes) reach(n *jsondoc.Node, parts [][]byte) [][]byte {
	if n.Kind == jsondoc.String {
		declarations := t[n.Text]
		delete(t, n.Text)
		for _, d := range declarations {
			parts = t.reach(d.node, append(parts, d.text))
		}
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
