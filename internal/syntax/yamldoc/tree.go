package yamldoc

import (
	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// A Node is a value of a file whose format belongs to another tool, so that no
// struct describes it. The zero Node is a missing value; all methods accept it.
type Node struct {
	doc  *Document
	node *yaml.Node // never an alias
	at   *yaml.Node // the key of a mapping's member, else the value as written
}

// An Entry is a member of a mapping.
type Entry struct {
	Key   string
	Value Node
}

// Root returns the document's value.
func (d *Document) Root() Node { return Node{d, d.root, d.root} }

// Exists reports whether the value is present. A null is present.
func (n Node) Exists() bool { return n.node != nil }

// Position returns the place of the value's key or, without a key, of the value.
func (n Node) Position() evctl.Position {
	if n.node == nil {
		return evctl.Position{}
	}
	return n.doc.position(n.at)
}

// Get follows keys through mappings.
func (n Node) Get(keys ...string) Node {
	for _, name := range keys {
		var member Node
		yamltree.Entries(n.node, func(key, value *yaml.Node) {
			if key.Value == name {
				member = Node{n.doc, value, key}
			}
		})
		n = member
	}
	return n
}

// Entries returns the members of a mapping in the order of the file, then those
// of the mappings it merges (<<). Other values have none.
func (n Node) Entries() []Entry {
	var out []Entry
	yamltree.Entries(n.node, func(key, value *yaml.Node) {
		out = append(out, Entry{key.Value, Node{n.doc, value, key}})
	})
	return out
}

// Items returns the values of a list. Other values have none.
func (n Node) Items() []Node {
	if !n.is(yaml.SequenceNode) {
		return nil
	}
	out := make([]Node, len(n.node.Content))
	for i, item := range n.node.Content {
		out[i] = Node{n.doc, yamltree.Resolve(item), item}
	}
	return out
}

// IsMapping reports whether the value is a mapping.
func (n Node) IsMapping() bool { return n.is(yaml.MappingNode) }

// Text returns a scalar as it is written, without quotes. It is empty for a
// null, a list and a mapping.
func (n Node) Text() string {
	if !n.is(yaml.ScalarNode) || isNull(n.node) {
		return ""
	}
	return n.node.Value
}

func (n Node) is(kind yaml.Kind) bool { return n.node != nil && n.node.Kind == kind }

// Decode is [Document.Decode] for one value. A value that does not exist changes nothing.
func (n Node) Decode(into any) error {
	if !n.Exists() {
		return nil
	}
	part := *n.doc
	part.root = n.node
	return part.Decode(into)
}
