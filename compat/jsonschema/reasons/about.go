package reasons

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Other is what About says of a schema that nothing tells apart.
const Other = "other values"

// About says in short what a schema is about. Values in it are not cut.
func About(n *jsondoc.Node) string { return about(n, 5) }

func about(n *jsondoc.Node, depth int) string {
	if n.Kind == jsondoc.Bool {
		return map[bool]string{true: "anything", false: "nothing"}[n.Bool]
	}
	if ref := n.Get("$ref"); ref != nil && ref.Kind == jsondoc.String {
		return ref.Text[strings.LastIndexByte(ref.Text, '/')+1:]
	}
	if v := n.Get("const"); v != nil {
		return string(v.Canonical())
	}
	if v := n.Get("enum"); v != nil && len(v.Items) > 0 {
		text := string(v.Items[0].Canonical())
		if len(v.Items) == 2 {
			text += " or " + string(v.Items[1].Canonical())
		} else if len(v.Items) > 2 {
			text += fmt.Sprintf(" and %d other values", len(v.Items)-1)
		}
		return text
	}
	name := TypeNames(n.Get("type"))
	if items := n.Get("items"); name == "array" && items != nil && items.Kind == jsondoc.Object && depth > 0 {
		return "array of " + about(items, depth-1)
	}
	if which := distinction(n); which != "" && (name == "" || name == "object") {
		return "object with " + which
	}
	if p := n.Get("pattern"); p != nil && p.Kind == jsondoc.String {
		return "string like " + p.Text
	}
	if name == "" {
		return Other
	}
	return name
}

// TypeNames words the value of the keyword type, which may be nil.
func TypeNames(t *jsondoc.Node) string {
	switch {
	case t == nil:
		return ""
	case t.Kind == jsondoc.String:
		return t.Text
	}
	var names []string
	for _, item := range t.Items {
		names = append(names, item.Text)
	}
	return strings.Join(names, " or ")
}

// distinction is what tells an object from others: a property with one value,
// else the first of those that it requires or has.
func distinction(n *jsondoc.Node) string {
	if tag := Tag(n); tag != "" {
		return tag
	}
	required := n.ItemsOf("required")
	if properties := n.Get("properties"); properties != nil {
		for _, p := range properties.Members {
			if len(required) == 0 || slices.ContainsFunc(required, func(name *jsondoc.Node) bool { return name.Text == p.Name }) {
				return p.Name
			}
		}
	}
	if len(required) > 0 {
		return required[0].Text
	}
	return ""
}

// Tag returns the first property of a schema that has one value, with that value; or "".
func Tag(n *jsondoc.Node) string {
	if properties := n.Get("properties"); properties != nil {
		for _, p := range properties.Members {
			if v := only(p.Value); v != nil {
				return p.Name + " " + string(v.Canonical())
			}
		}
	}
	return ""
}

// only returns the one value that a schema lists, or nil.
func only(n *jsondoc.Node) *jsondoc.Node {
	if values := n.ItemsOf("enum"); len(values) == 1 {
		return values[0]
	}
	return n.Get("const")
}
