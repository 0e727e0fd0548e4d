package jsonschema

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Definition is a named schema of a document whose top level says nothing.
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
	taken := map[string]bool{}
	var add func(n *jsondoc.Node, prefix, pointer string)
	add = func(n *jsondoc.Node, prefix, pointer string) {
		for _, keyword := range []string{"definitions", "$defs"} {
			if n.Get(keyword) == nil {
				continue
			}
			for _, m := range n.Get(keyword).Members {
				d := Definition{prefix + m.Name, pointer + "/" + keyword + "/" + jsondoc.EscapePointer(m.Name), m.Value}
				if taken[d.Name] {
					d.Name = d.Pointer
				}
				if taken[d.Name] = true; isSchema(m.Value) {
					list = append(list, d)
				}
				if isOpen(m.Value) {
					add(m.Value, d.Name+".", d.Pointer)
				}
			}
		}
	}
	add(root, "", "")
	return list, true
}

// OnlyDefinitions returns an error if a schema says nothing but its definitions, so that
// validation would pass every event.
func OnlyDefinitions(s *evctl.Schema) error {
	if !bytes.Contains(s.Text, []byte(`"definitions"`)) && !bytes.Contains(s.Text, []byte(`"$defs"`)) {
		return nil
	}
	if doc, err := jsondoc.Parse(s.File, s.Text); err == nil {
		if list, _ := Definitions(doc.Root); len(list) > 0 {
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
			return v.Text != "object"
		case "properties":
			return len(v.Members) > 0
		case "additionalProperties", "unevaluatedProperties":
			return !isTrue(v) && (v.Kind != jsondoc.Object || len(v.Members) > 0)
		}
		_, effective := classify(m)
		return effective
	})
}
