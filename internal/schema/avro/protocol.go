package avro

import (
	"slices"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Protocol is a document that declares several types side by side: an .avpr
// file, or a file in Avro IDL. Its messages are ignored.
type Protocol struct {
	Place
	Types []*Type // the top-level types, in the order of the text
	// Events are the top-level records that no other type uses, and one record of
	// each cycle that nothing outside it uses.
	Events []*Type
	// ExplicitRoot means that a schema declaration or the subject's message chose
	// the Root of the Schema. Otherwise the Root is the last of Events.
	ExplicitRoot bool
}

// IsProtocol reports whether the root of a JSON document is a protocol.
func IsProtocol(root *jsondoc.Node) bool {
	return root.Get("protocol") != nil && root.Get("type") == nil
}

// ProtocolNamespace returns the namespace that encloses the types of a protocol.
func ProtocolNamespace(root *jsondoc.Node) string {
	return (&Type{Name: qualify(root.TextOf("protocol"), root.TextOf("namespace"))}).Namespace()
}

// ProtocolTypes returns the top-level declarations of a protocol by full name.
// The path of a declaration is /types/ and that name, so that findings keep their
// fingerprints when types are added or reordered.
func ProtocolTypes(root *jsondoc.Node) []jsondoc.Member {
	var types []jsondoc.Member
	enclosing := ProtocolNamespace(root)
	for _, n := range root.ItemsOf("types") {
		namespace := enclosing
		if own := n.Get("namespace"); own != nil {
			namespace = own.Text
		}
		types = append(types, jsondoc.Member{Name: qualify(n.TextOf("name"), namespace), Value: n})
	}
	return types
}

// protocolTypes reads the types of a protocol. All names are declared first,
// because a type may be used before its declaration.
func (p *parser) protocolTypes(doc *jsondoc.Document) ([]*Type, error) {
	a := at{doc: doc, namespace: ProtocolNamespace(doc.Root)}.down("types")
	if list := doc.Root.Get("types"); list != nil && list.Kind != jsondoc.Array {
		return nil, a.errorf(list, "types: want an array, found %s", list.Kind)
	}
	declarations := ProtocolTypes(doc.Root)
	types := make([]*Type, len(declarations))
	for i, d := range declarations {
		kind, ok := namedKind(d.Value)
		if !ok {
			return nil, a.errorf(d.Value, "types: want a record, error, enum or fixed")
		}
		t, _, err := p.declare(kind, d.Value, a.down(d.Name))
		if err != nil {
			return nil, err
		}
		types[i], p.predeclared[d.Value] = t, t
	}
	for _, d := range declarations {
		if _, err := p.parse(d.Value, a.down(d.Name)); err != nil {
			return nil, err
		}
	}
	return types, nil
}

// protocol reads a protocol and returns its root: the schema declaration, else
// the type called message, else the last event, else the last type, else null.
func (p *parser) protocol(doc *jsondoc.Document, message string) (*Type, error) {
	types, err := p.protocolTypes(doc)
	if err != nil {
		return nil, err
	}
	a := at{doc: doc, namespace: ProtocolNamespace(doc.Root)}
	var declared *jsondoc.Node
	if doc.Root.TextOf("protocol") == "" { // IDL in schema syntax
		declared = doc.Root.Get("schema")
	}
	protocol := &Protocol{Place: a.place(doc.Root), Types: types, Events: events(types), ExplicitRoot: declared != nil || message != ""}
	p.schema.Protocol = protocol
	switch {
	case declared != nil:
		return p.parse(declared, a.down("schema"))
	case message != "":
		for _, name := range []string{message, qualify(message, a.namespace)} {
			if t := p.types[name]; t != nil {
				return t, nil
			}
		}
		return nil, a.errorf(doc.Root, "the subject's message is %s, but the file has no type of that name", message)
	case len(protocol.Events) > 0:
		return protocol.Events[len(protocol.Events)-1], nil
	case len(types) > 0:
		return types[len(types)-1], nil
	}
	return &Type{Kind: Null, Place: protocol.Place}, nil
}

// events returns the records from which all other records can be reached.
func events(types []*Type) []*Type {
	// The first pass drops records that an earlier record uses, the second pass
	// those that a later record uses.
	candidates := unreached(slices.DeleteFunc(slices.Clone(types), func(t *Type) bool { return t.Kind != Record }))
	slices.Reverse(candidates)
	candidates = unreached(candidates)
	slices.Reverse(candidates)
	return candidates
}

// unreached returns the types that no type before them in the list reaches.
func unreached(types []*Type) []*Type {
	var out []*Type
	seen := map[*Type]bool{}
	for _, t := range types {
		if !seen[t] {
			out = append(out, t)
			reach(t, seen)
		}
	}
	return out
}

// Reachable lists the roots and all types that they use, each once.
func Reachable(roots ...*Type) []*Type {
	var all []*Type
	seen := map[*Type]bool{}
	for _, root := range roots {
		all = append(all, reach(root, seen)...)
	}
	return all
}

// reach lists the unseen types that root leads to, breadth first, and marks them.
func reach(root *Type, seen map[*Type]bool) []*Type {
	var list []*Type
	add := func(t *Type) {
		if t != nil && !seen[t] {
			seen[t] = true
			list = append(list, t)
		}
	}
	add(root)
	for i := 0; i < len(list); i++ {
		t := list[i]
		add(t.Items)
		for _, b := range t.Branches {
			add(b)
		}
		for _, f := range t.Fields {
			add(f.Type)
		}
	}
	return list
}
