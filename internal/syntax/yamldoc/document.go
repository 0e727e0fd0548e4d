// Package yamldoc reads YAML files that people write (configuration, subject
// settings, contracts, exceptions) strictly and keeps positions.
//
// Call [Decode] to fill a struct; unknown and duplicate keys are errors with
// the nearest known key. Call [Parse] first, and [Document.Decode] and
// [Document.Position] later, to check values after they were read. Package
// yamltree parses the text and enforces the limits. The package writes nothing.
package yamldoc

import (
	"fmt"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// Limits of one file.
const (
	MaxBytes      = 1 << 20
	MaxLargeBytes = 64 << 20 // see ParseLarge

	maxDepth       = 100
	maxValues      = 400_000
	maxLargeValues = 8_000_000
)

// A Document is a parsed YAML text: one document, or none.
type Document struct {
	// Extensions allows unknown keys that begin with x-.
	Extensions bool

	file string
	tree *yamltree.Tree
	root *yaml.Node // nil if the text holds only comments
}

// An Error is a text that is not the YAML expected of it.
type Error = yamltree.Error

// Decode reads text into the value that into points to. Keys are those of the
// struct's yaml tags. An empty text changes nothing. The error is an [*Error].
func Decode(file string, text []byte, into any) error {
	doc, err := Parse(file, text)
	if err != nil {
		return err
	}
	return doc.Decode(into)
}

// Parse reads one YAML document. The error is an [*Error].
func Parse(file string, text []byte) (*Document, error) {
	return parse(file, text, yamltree.Limits{Bytes: MaxBytes, Depth: maxDepth, Values: maxValues})
}

// ParseLarge is [Parse] for the files that grow with a repository: the
// baseline, the lock file and the exceptions.
func ParseLarge(file string, text []byte) (*Document, error) {
	return parse(file, text, yamltree.Limits{Bytes: MaxLargeBytes, Depth: maxDepth, Values: maxLargeValues})
}

func parse(file string, text []byte, limits yamltree.Limits) (*Document, error) {
	docs, err := parseAll(file, text, limits)
	switch {
	case err != nil:
		return nil, err
	case len(docs) > 1:
		return nil, docs[1].errorAt(docs[1].root, "found a second document, want one")
	case len(docs) == 0:
		return &Document{file: file}, nil
	}
	return docs[0], nil
}

// ParseAll reads the YAML documents of a text, without those that are empty.
// The error is an [*Error].
func ParseAll(file string, text []byte) ([]*Document, error) {
	return parseAll(file, text, yamltree.Limits{Bytes: MaxBytes, Depth: maxDepth, Values: maxValues})
}

func parseAll(file string, text []byte, limits yamltree.Limits) ([]*Document, error) {
	for reparsed := 0; ; reparsed += max(len(text), 4<<10) {
		docs, err := documents(file, text, limits)
		if err == nil || reparsed > maxRepairBytes {
			return docs, err
		}
		if text = repair(text, err); text == nil {
			return nil, err
		}
	}
}

func documents(file string, text []byte, limits yamltree.Limits) ([]*Document, error) {
	tree, err := yamltree.Parse(file, text, limits)
	if err != nil {
		return nil, err
	}
	var docs []*Document
	for root := tree.Root; root != nil; {
		splitCompactMembers(root)
		docs = append(docs, &Document{file: file, tree: tree, root: root})
		if root, err = tree.Next(); err != nil {
			return nil, err
		}
	}
	return docs, nil
}

// Position returns the place of the value that a path of keys (string) and
// indexes (int) leads to, or of the nearest parent that exists. A member of a
// mapping is located at its key. Aliases are not followed.
func (d *Document) Position(path ...any) evctl.Position {
	if d.root == nil {
		return evctl.Position{File: d.file}
	}
	node, at := d.root, d.root
	for _, step := range path {
		key, value := child(node, step)
		if value == nil {
			break
		}
		at, node = key, value
	}
	return d.position(at)
}

// child returns a member of a mapping, or an item of a list as both key and value.
func child(node *yaml.Node, step any) (key, value *yaml.Node) {
	switch step := step.(type) {
	case string:
		for i := 0; node.Kind == yaml.MappingNode && i < len(node.Content); i += 2 {
			if yamltree.Resolve(node.Content[i]).Value == step {
				return node.Content[i], node.Content[i+1]
			}
		}
	case int:
		if node.Kind == yaml.SequenceNode && step >= 0 && step < len(node.Content) {
			return node.Content[step], node.Content[step]
		}
	}
	return nil, nil
}

// position spans the first token of a value, which for a mapping is its brace
// or else its first key.
func (d *Document) position(node *yaml.Node) evctl.Position {
	if node.Kind == yaml.MappingNode && len(node.Content) > 0 && (node.Style != yaml.FlowStyle || node.Anchor != "") {
		node = node.Content[0]
	}
	return d.tree.Span(node)
}

func (d *Document) errorAt(node *yaml.Node, format string, args ...any) error {
	return &Error{Position: d.position(node), Message: fmt.Sprintf(format, args...)}
}
