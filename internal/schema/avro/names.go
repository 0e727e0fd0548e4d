package avro

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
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
	if err != nil || !IsProtocol(doc.Root) {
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

// eachDeclaration visits the full name of every named type in a document.
func eachDeclaration(doc *jsondoc.Document, visit func(name string)) {
	if !IsProtocol(doc.Root) {
		scanNames(doc.Root, at{doc: doc}, visit)
		return
	}
	a := at{doc: doc, namespace: ProtocolNamespace(doc.Root)}
	for _, n := range doc.Root.ItemsOf("types") {
		scanNames(n, a, visit)
	}
}

// namedKind returns the kind of the named type that n declares, if any.
func namedKind(n *jsondoc.Node) (Kind, bool) {
	switch n.TextOf("type") {
	case "record", "error":
		return Record, true
	case "enum":
		return Enum, true
	case "fixed":
		return Fixed, true
	}
	return Null, false
}

func scanNames(n *jsondoc.Node, a at, visit func(name string)) {
	for _, item := range n.Items {
		scanNames(item, a, visit)
	}
	if n.Kind != jsondoc.Object {
		return
	}
	if _, ok := namedKind(n); ok {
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
