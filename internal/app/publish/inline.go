package publish

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// selfContained returns an Avro schema with each type declared where it is first used,
// if a registry cannot take it as it is: it is or uses a protocol, as Avro IDL is, or it
// has references and the registry has none. Any other schema is returned unchanged.
func selfContained(s *evctl.Schema, noReferences bool) *evctl.Schema {
	if s.Format != evctl.Avro {
		return s
	}
	needed := noReferences && len(s.Refs) > 0
	types := declarations{}
	var root *jsondoc.Node
	documents := []*evctl.Schema{s}
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		documents = append(documents, s.Refs[name])
	}
	for i, d := range documents {
		doc, err := jsondoc.Parse(d.File, d.Text)
		if err != nil {
			return s
		}
		needed = needed || avro.IsProtocol(doc.Root)
		form := sameschema.AvroDocument(doc.Root)
		if types.collect(form); i == 0 {
			root = form
		}
	}
	if !needed {
		return s
	}
	if avro.IsProtocol(root) {
		parsed, err := avro.Parse(s)
		if err != nil {
			return s
		}
		if root = root.Get("schema"); root == nil || parsed.Root.Name != "" {
			root = &jsondoc.Node{Kind: jsondoc.String, Text: parsed.Root.Name}
		}
	}
	whole := *s
	whole.Text, whole.Refs, whole.Message = types.expand(root).Canonical(), nil, ""
	return &whole
}

// declarations holds named types by full name.
type declarations map[string]*jsondoc.Node

// declaredName returns the name that a node declares, or "".
func declaredName(n *jsondoc.Node) string {
	if slices.Contains([]string{"record", "error", "enum", "fixed"}, n.TextOf("type")) {
		return n.TextOf("name")
	}
	return ""
}

// replaceInner replaces each type and field that a node holds by what f returns.
func replaceInner(n *jsondoc.Node, f func(*jsondoc.Node) *jsondoc.Node) *jsondoc.Node {
	for i, item := range n.Items {
		n.Items[i] = f(item)
	}
	for i, m := range n.Members {
		if slices.Contains([]string{"type", "items", "values", "fields", "types", "schema"}, m.Name) {
			n.Members[i].Value = f(m.Value)
		}
	}
	return n
}

func (d declarations) collect(n *jsondoc.Node) *jsondoc.Node {
	if name := declaredName(n); name != "" && d[name] == nil {
		d[name] = n
	}
	return replaceInner(n, d.collect)
}

// expand declares each type at its first use, and removes it from d.
func (d declarations) expand(n *jsondoc.Node) *jsondoc.Node {
	name := declaredName(n)
	if n.Kind == jsondoc.String {
		name = n.Text
	}
	if name == "" {
		return replaceInner(n, d.expand)
	}
	declared := d[name]
	if declared == nil {
		return &jsondoc.Node{Kind: jsondoc.String, Text: name}
	}
	delete(d, name)
	if !strings.Contains(name, ".") { // or it would take the enclosing namespace
		declared.Members = append(declared.Members, jsondoc.Member{Name: "namespace", Value: &jsondoc.Node{Kind: jsondoc.String}})
	}
	return replaceInner(declared, d.expand)
}
