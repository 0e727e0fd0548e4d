package jsonschema

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Definition is a named schema of a document.
type Definition struct {
	Name    string // the same under definitions and $defs; with dots where definitions nest
	Pointer string
	Node    *jsondoc.Node
}

// Definitions reports whether a schema accepts every event by its form, and if so lists its
// definitions: they are all that it says. To ask for an object is to accept every event.
func Definitions(root *jsondoc.Node) (list []Definition, open bool) {
	if !isOpen(root) {
		return nil, false
	}
	return definitionsIn(root, isOpen, "/definitions", "/$defs"), true
}

// AllDefinitions lists the definitions of any schema, also those under components.schemas.
func AllDefinitions(root *jsondoc.Node) []Definition {
	return definitionsIn(root, isSchema, "/definitions", "/$defs", "/components/schemas")
}

// definitionsIn lists the schemas in the containers of root, and of those that nests accepts.
func definitionsIn(root *jsondoc.Node, nests func(*jsondoc.Node) bool, containers ...string) (list []Definition) {
	taken := map[string]bool{}
	var add func(n *jsondoc.Node, prefix, pointer string)
	add = func(n *jsondoc.Node, prefix, pointer string) {
		for _, container := range containers {
			held, ok := n.At(container)
			if !ok {
				continue
			}
			for _, m := range held.Members {
				d := Definition{prefix + m.Name, pointer + container + "/" + jsondoc.EscapePointer(m.Name), m.Value}
				if taken[d.Name] {
					d.Name = d.Pointer
				}
				if taken[d.Name] = true; isSchema(m.Value) {
					list = append(list, d)
				}
				if nests(m.Value) {
					add(m.Value, d.Name+".", d.Pointer)
				}
			}
		}
	}
	add(root, "", "")
	return list
}

// A Usage tells which definitions the top level of a schema leads to, and what each says.
type Usage struct {
	bundle  *bundle
	reached map[*jsondoc.Node]bool
}

// NewUsage indexes a schema, of which doc is the parsed text.
func NewUsage(s *evctl.Schema, doc *jsondoc.Document, sem evctl.Semantics) (*Usage, error) {
	b, err := index(s, doc, sem)
	if err != nil {
		return nil, err
	}
	u := &Usage{b, map[*jsondoc.Node]bool{}}
	for queue := []*place{b.places[doc.Root]}; len(queue) > 0; queue = queue[1:] {
		p := queue[0]
		if p == nil || u.reached[p.node] {
			continue
		}
		u.reached[p.node] = true
		for _, sub := range subschemas(p.node, p.doc.dialect) {
			if sub.keyword != "$defs" && sub.keyword != "definitions" {
				queue = append(queue, b.places[sub.node])
			}
		}
		for _, ref := range p.refs() {
			queue = append(queue, b.resolve(p, ref.raw))
		}
	}
	return u, nil
}

// Reaches reports whether the top level leads to a definition of the document.
func (u *Usage) Reaches(d Definition) bool { return u.reached[d.Node] }

// Says spells a definition of the document without its annotations. References stay as written.
func (u *Usage) Says(d Definition) string {
	u.bundle.walk(&place{doc: u.bundle.root, node: d.Node, pointer: d.Pointer, base: u.bundle.root.uri})
	w := spelling{bundle: u.bundle, seen: map[*place]int{}, shallow: true, dynamic: true}
	w.value(d.Node)
	return w.String()
}

// OnlyDefinitions returns an error if a schema says nothing but its definitions, so that
// validation would pass every event.
func OnlyDefinitions(s *evctl.Schema) error {
	if !bytes.Contains(s.Text, []byte(`"definitions"`)) && !bytes.Contains(s.Text, []byte(`"$defs"`)) && !bytes.Contains(s.Text, []byte(`"components"`)) {
		return nil
	}
	if doc, err := jsondoc.Parse(s.File, s.Text); err == nil && isOpen(doc.Root) {
		if list := AllDefinitions(doc.Root); len(list) > 0 {
			return fmt.Errorf(`the schema has only definitions, and accepts every event; refer to one from the top level, as in "$ref": "#%s"`, list[0].Pointer)
		}
	}
	return nil
}

func isOpen(n *jsondoc.Node) bool {
	if n.Kind != jsondoc.Object {
		return isTrue(n)
	}
	return !slices.ContainsFunc(n.Members, func(m jsondoc.Member) bool {
		switch v := m.Value; m.Name {
		case "definitions", "$defs":
			return false
		case "type":
			return v.Text != "object" && (len(v.Items) != 1 || v.Items[0].Text != "object")
		case "properties":
			return len(v.Members) > 0
		case "additionalProperties", "unevaluatedProperties":
			return !isTrue(v) && (v.Kind != jsondoc.Object || len(v.Members) > 0)
		}
		_, effective := classify(m)
		return effective
	})
}
