package schematext

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

func canonicalAvro(s *evctl.Schema, root *jsondoc.Node, normalize bool) (string, error) {
	if avro.IsProtocol(root) {
		return "", invalid("the text is an Avro protocol: register one of its types")
	}
	parsed, err := avro.Parse(s)
	if err != nil {
		return "", invalidError{err}
	}
	if len(parsed.Faults) > 0 {
		return "", invalidError{parsed.Faults[0]}
	}
	text := guid.Print(evctl.Avro, root)
	if !normalize {
		return string(text), nil
	}
	// The printed text has one spelling of each alias, so sorting starts from it.
	doc, err := jsondoc.Parse(s.File, text)
	if err != nil {
		return "", invalidError{err}
	}
	return string(guid.Print(evctl.Avro, sorted(doc.Root, true))), nil
}

// HasOnlyWrongDefaults reports whether an Avro schema is invalid by its defaults alone.
func HasOnlyWrongDefaults(s *evctl.Schema) bool {
	if s.Format != evctl.Avro {
		return false
	}
	parsed, err := avro.Parse(s)
	return err == nil && parsed.Protocol == nil && len(parsed.Faults) > 0 &&
		!slices.ContainsFunc(parsed.Faults, func(fault *avro.Error) bool { return !strings.HasSuffix(fault.Path, "/default") })
}

// holdsTypes reports whether a member of a type or field holds types or fields.
func holdsTypes(member string) bool {
	return member == "type" || member == "items" || member == "values" || member == "fields"
}

// sorted returns a copy with sorted members and, in types and fields, sorted aliases.
func sorted(n *jsondoc.Node, isType bool) *jsondoc.Node {
	out := &jsondoc.Node{Kind: n.Kind, Bool: n.Bool, Text: n.Text}
	for _, item := range n.Items {
		out.Items = append(out.Items, sorted(item, isType))
	}
	for _, m := range n.Members {
		m.Value = sorted(m.Value, isType && holdsTypes(m.Name))
		if isType && m.Name == "aliases" {
			slices.SortStableFunc(m.Value.Items, func(a, b *jsondoc.Node) int { return strings.Compare(a.Text, b.Text) })
		}
		out.Members = append(out.Members, m)
	}
	slices.SortFunc(out.Members, func(a, b jsondoc.Member) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// resolvedAvro prints a schema with each referenced type declared at its first use.
func resolvedAvro(s *evctl.Schema) (string, error) {
	in := inliner{declarations: map[string]declaration{}}
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		doc, err := jsondoc.Parse(name, s.Refs[name].Text)
		if err != nil {
			return "", invalidError{err}
		}
		in.declared = map[string]bool{}
		in.inline(doc.Root, "", false)
	}
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return "", invalidError{err}
	}
	in.declared = map[string]bool{}
	return string(guid.Print(evctl.Avro, in.inline(doc.Root, "", true))), nil
}

type declaration struct {
	node      *jsondoc.Node
	namespace string // that encloses the node
}

type inliner struct {
	declarations map[string]declaration // by full name; the first one wins
	declared     map[string]bool        // in the output so far
}

// inline copies a type or a list of fields, and records the declarations in it.
// With expand, it replaces the first use of a recorded name by its declaration.
func (in *inliner) inline(n *jsondoc.Node, namespace string, expand bool) *jsondoc.Node {
	if n.Kind == jsondoc.String {
		name := fullName(n.Text, namespace)
		if d, ok := in.declarations[name]; ok && expand && !in.declared[name] {
			return in.inline(d.node, d.namespace, true)
		}
		return n
	}
	out := &jsondoc.Node{Kind: n.Kind, Bool: n.Bool, Text: n.Text}
	for _, item := range n.Items {
		out.Items = append(out.Items, in.inline(item, namespace, expand))
	}
	named := slices.Contains([]string{"record", "error", "enum", "fixed"}, n.TextOf("type"))
	if named {
		d := declaration{n, namespace}
		if given := n.Get("namespace"); given != nil {
			namespace = given.Text
		}
		name := fullName(n.TextOf("name"), namespace)
		if in.declared[name] {
			return &jsondoc.Node{Kind: jsondoc.String, Text: name}
		}
		if _, ok := in.declarations[name]; !ok {
			in.declarations[name] = d
		}
		in.declared[name] = true
		namespace = name[:max(strings.LastIndexByte(name, '.'), 0)]
		out.Members = []jsondoc.Member{{Name: "namespace", Value: &jsondoc.Node{Kind: jsondoc.String, Text: namespace}}}
	}
	for _, m := range n.Members {
		if holdsTypes(m.Name) {
			m.Value = in.inline(m.Value, namespace, expand)
		}
		if !named || m.Name != "namespace" {
			out.Members = append(out.Members, m)
		}
	}
	return out
}

func fullName(name, namespace string) string {
	if namespace == "" || strings.Contains(name, ".") {
		return strings.TrimPrefix(name, ".")
	}
	return namespace + "." + name
}
