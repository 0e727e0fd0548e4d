package delta

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

type jsonReader struct {
	*Graph
	index *jsonschema.Speller
	nodes map[*jsondoc.Node]*node
}

func readJSON(g *Graph, s *evctl.Schema) error {
	index, err := jsonschema.NewSpeller(s)
	if err != nil {
		return err
	}
	r := jsonReader{g, index, map[*jsondoc.Node]*node{}}
	g.root = g.newNode("/", "")
	g.root.add("type", r.read(index.Root(), ""))
	definitions, _ := jsonschema.Definitions(index.Root())
	for _, d := range definitions {
		g.root.add(d.Pointer, r.read(d.Node, d.Pointer))
	}
	g.find = r.find
	return nil
}

// keywordLabel keeps a keyword apart from a property of the same name.
func keywordLabel(keyword string) string { return "\x00" + keyword }

// isConstraint reports whether a schema has a keyword that can be judged without the others.
func isConstraint(schema *node, keyword string) bool {
	value := schema.children[keywordLabel(keyword)]
	return keyword != "type" && value != nil && len(value.children) == 0
}

// find returns the innermost schema that holds a pointer. The pointer of a finding in
// another file ends at the reference, and Below leads on.
func (r jsonReader) find(p Place) *node {
	pointer := strings.TrimSuffix(p.Path, "/properties/"+jsondoc.EscapePointer(p.Member))
	n := r.read(r.index.SchemaAt(pointer), "")
	if !strings.HasSuffix(pointer, "/$ref") {
		return n
	}
	n = cmp.Or(n.children[keywordLabel("$ref")], n)
	for _, step := range strings.Split(p.Below, "/")[1:] {
		next := cmp.Or(n.member(step).member(keywordLabel("schema")), n.children[keywordLabel("items")])
		if next == nil {
			break
		}
		n = next
	}
	return n
}

// read returns the node of a value. A schema is named by its own pointer.
func (r jsonReader) read(v *jsondoc.Node, name string) *node {
	v = r.dereference(v)
	if known := r.nodes[v]; known != nil {
		return known
	}
	pointer, isSchema := r.index.PointerOf(v)
	if isSchema {
		name = pointer
	}
	n := r.newNode(name, "")
	r.nodes[v] = n
	if isSchema && v.Kind == jsondoc.Object {
		r.readKeywords(n, v)
		return n
	}
	if len(v.Members)+len(v.Items) == 0 {
		n.text = string(v.Canonical())
	}
	for _, m := range v.Members {
		n.add(m.Name, r.read(m.Value, name+"/"+m.Name))
	}
	for i, item := range v.Items {
		n.add(strconv.Itoa(i), r.read(item, fmt.Sprintf("%s/%d", name, i)))
	}
	return n
}

// dereference skips the schemas that are only a reference.
func (r jsonReader) dereference(v *jsondoc.Node) *jsondoc.Node {
	saysMore := func(m jsondoc.Member) bool { return m.Name != "$ref" && !jsonschema.IsUnspelled(m.Name) }
	for seen := map[*jsondoc.Node]bool{}; !seen[v]; {
		seen[v] = true
		if !slices.ContainsFunc(v.Members, saysMore) {
			v = cmp.Or(r.index.Target(v), v)
		}
	}
	return v
}

func (r jsonReader) readKeywords(n *node, schema *jsondoc.Node) {
	member := func(label string) *node {
		if known := n.children[label]; known != nil {
			return known
		}
		return r.addMember(n, label, "")
	}
	for _, m := range schema.Members {
		label := keywordLabel(m.Name)
		switch {
		case jsonschema.IsUnspelled(m.Name):
		case m.Name == "$ref":
			n.add(label, r.read(cmp.Or(r.index.Target(schema), m.Value), n.name+label))
		case m.Name == "properties":
			for _, property := range m.Value.Members {
				member(property.Name).add(keywordLabel("schema"), r.read(property.Value, ""))
			}
		case m.Name == "required" && m.Value.Kind == jsondoc.Array:
			for _, name := range m.Value.Items {
				member(name.Text).text = "required"
			}
		case m.Name == "enum":
			for _, value := range m.Value.Items {
				member(string(value.Canonical()))
			}
		default:
			n.add(label, r.read(m.Value, n.name+label))
		}
	}
	for _, child := range n.children {
		isProperty := child.children[keywordLabel("schema")] != nil
		child.isOptional = child.isMember && isProperty && child.text == ""
	}
}
