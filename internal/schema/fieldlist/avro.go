package fieldlist

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Avro returns a group for each record.
func Avro(text []byte) ([]*Group, error) {
	return list(text, func(l *lister, root *jsondoc.Node) { l.avroType(root) })
}

// avroType spells a type, and lists the records that it declares.
func (l *lister) avroType(n *jsondoc.Node) string {
	switch {
	case n == nil:
		return ""
	case n.Kind == jsondoc.Array:
		return Short(strings.Join(each(n.Items, l.avroType), " | "))
	case n.Kind != jsondoc.Object:
		return n.Text
	}
	name, spelled := n.TextOf("name"), ""
	switch n.TextOf("type") {
	case "record", "error":
		g := l.group(name, n.TextOf("doc"))
		for _, f := range n.ItemsOf("fields") {
			field := Field{Name: f.TextOf("name"), Type: l.avroType(f.Get("type")), Notes: defaultOf(f)}
			field.Doc = cmp.Or(f.TextOf("doc"), f.Get("type").TextOf("doc"))
			g.Fields = append(g.Fields, field)
		}
		spelled = name
	case "enum":
		spelled = "enum " + name + " {" + strings.Join(each(n.ItemsOf("symbols"), func(s *jsondoc.Node) string { return s.Text }), ", ") + "}"
	case "fixed":
		spelled = "fixed " + name
	case "array":
		spelled = "array<" + l.avroType(n.Get("items")) + ">"
	case "map":
		spelled = "map<" + l.avroType(n.Get("values")) + ">"
	default:
		spelled = l.avroType(n.Get("type"))
	}
	if logical := n.TextOf("logicalType"); logical != "" {
		spelled += " (" + logical + ")"
	}
	return Short(spelled)
}
