package avro

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/jsondoc"
)

// Declared returns the full names that a schema or protocol declares, in the
// order of its text. It reads no references, and returns nil if the text is not JSON.
func Declared(s *evctl.Schema) []string {
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil
	}
	var names []string
	eachDeclaration(doc, func(name string) { names = append(names, name) })
	return names
}

// Imports returns the paths in the import statements of an IDL file, as written.
// The text is the protocol that package schemafile makes of the file.
func Imports(s *evctl.Schema) []string {
	doc, err := jsondoc.Parse(s.File, s.Text)
	if err != nil || !isProtocol(doc.Root) {
		return nil
	}
	var paths []string
	for _, item := range doc.Root.ItemsOf("imports") {
		if item.Kind == jsondoc.String {
			paths = append(paths, item.Text)
		}
	}
	return paths
}

func isProtocol(root *jsondoc.Node) bool {
	return root.Get("protocol") != nil && root.Get("type") == nil
}

// eachDeclaration visits the full name of every named type in a document.
func eachDeclaration(doc *jsondoc.Document, visit func(name string)) {
	if !isProtocol(doc.Root) {
		scanNames(doc.Root, at{doc: doc}, visit)
		return
	}
	for _, n := range doc.Root.ItemsOf("types") {
		scanNames(n, at{doc: doc, namespace: protocolNamespace(doc.Root)}, visit)
	}
}

func protocolNamespace(root *jsondoc.Node) string {
	return (&Type{Name: qualify(root.TextOf("protocol"), root.TextOf("namespace"))}).Namespace()
}

func scanNames(n *jsondoc.Node, a at, visit func(name string)) {
	for _, item := range n.Items {
		scanNames(item, a, visit)
	}
	if n.Kind != jsondoc.Object {
		return
	}
	switch n.TextOf("type") {
	case "record", "error", "enum", "fixed":
		if full, err := a.name(n); err == nil {
			visit(full)
			a.namespace = (&Type{Name: full}).Namespace()
		}
	}
	for _, member := range []string{"type", "items", "values", "fields"} {
		if inner := n.Get(member); inner != nil {
			scanNames(inner, a, visit)
		}
	}
}
