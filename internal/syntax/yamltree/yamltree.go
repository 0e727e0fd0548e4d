// Package yamltree parses YAML into a bounded tree with positions, in linear time.
// Schemas and OpenAPI documents are read from the tree; package yamldoc decodes
// the tree into structs.
package yamltree

import (
	"bytes"
	"io"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/textenc"
)

// Limits bound the work that one file causes.
type Limits struct {
	Bytes  int // of the file, as UTF-8
	Depth  int // nested sequences, mappings and aliases
	Values int // keys and values, each alias counted as what it stands for
}

// A Tree is the first document of a file that is not empty. It has no duplicate
// keys and no cycles of aliases.
type Tree struct {
	Root   *yaml.Node // nil if the file has no such document
	Values int        // as Limits counts them

	file    string
	lines   [][]byte
	limits  Limits
	masked  bool
	decoder *yaml.Decoder // at the next document
}

// Parse reads a file in UTF-8 or UTF-16. The error is an [*Error].
func Parse(file string, raw []byte, limits Limits) (*Tree, error) {
	t := &Tree{file: file, limits: limits}
	text, err := textenc.ToUTF8(raw)
	switch {
	case err != nil:
		return nil, t.errorAfter(text, err.Error())
	case len(text) > limits.Bytes:
		return nil, t.errorAt(nil, "%d bytes are over the limit of %d for one YAML file", len(text), limits.Bytes)
	case !utf8.Valid(text):
		return nil, t.errorAfter(validPrefix(text), "found invalid UTF-8")
	case bytes.IndexByte(text, 0) >= 0:
		return nil, t.errorAfter(text[:bytes.IndexByte(text, 0)], "found a NUL byte")
	}
	t.lines = bytes.SplitAfter(text, []byte("\n"))
	if t.masked = bytes.ContainsFunc(text, needsMask); t.masked {
		text = mask(text)
	}
	t.decoder = yaml.NewDecoder(bytes.NewReader(withoutVersion(text)))
	t.Root, err = t.Next()
	return t, err
}

// Next returns the next document that is not empty, or nil at the end of the
// file. The limits apply to all documents together.
func (t *Tree) Next() (*yaml.Node, error) {
	for {
		var document yaml.Node
		if err := t.decoder.Decode(&document); err == io.EOF {
			return nil, nil
		} else if err != nil {
			return nil, t.syntaxError(err)
		}
		if len(document.Content) > 0 && document.Content[0].Tag != "!!null" {
			if t.masked {
				unmask(&document)
			}
			return document.Content[0], t.check(document.Content[0], 0)
		}
	}
}

// check refuses what would make later walks unbounded, and duplicate keys, which
// the parser leaves in place.
func (t *Tree) check(node *yaml.Node, depth int) error {
	if t.Values++; t.Values > t.limits.Values {
		return t.errorAt(node, "aliases expand to more than the limit of %d values", t.limits.Values)
	}
	if depth > t.limits.Depth {
		return t.errorAt(node, "nested deeper than the limit of %d", t.limits.Depth)
	}
	if node.Kind == yaml.AliasNode {
		err := t.check(node.Alias, depth+1)
		if exceeded, ok := err.(*Error); ok {
			exceeded.Position = t.Position(node)
		}
		return err
	}
	seen := map[string]int{}
	for i, child := range node.Content {
		if key := Resolve(child); node.Kind == yaml.MappingNode && i%2 == 0 {
			if line, twice := seen[key.Value]; twice && key.Value != "<<" {
				return t.errorAt(child, "duplicate key %q, first defined on line %d", key.Value, line)
			}
			seen[key.Value] = child.Line
		}
		if err := t.check(child, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// Resolve follows aliases.
func Resolve(node *yaml.Node) *yaml.Node {
	for node != nil && node.Kind == yaml.AliasNode {
		node = node.Alias
	}
	return node
}

// Entries visits the members of a mapping in the order of the file, then those
// that it merges (<<) and does not replace. Aliases of values are resolved.
func Entries(node *yaml.Node, visit func(key, value *yaml.Node)) {
	eachEntry(Resolve(node), map[string]bool{}, visit)
}

func eachEntry(node *yaml.Node, seen map[string]bool, visit func(key, value *yaml.Node)) {
	if node == nil || node.Kind != yaml.MappingNode {
		return
	}
	var merged []*yaml.Node
	for i := 0; i+1 < len(node.Content); i += 2 {
		key, value := Resolve(node.Content[i]), Resolve(node.Content[i+1])
		if sources, merges := Merged(key, value); merges {
			merged = append(merged, sources...)
		} else if !seen[key.Value] {
			seen[key.Value] = true
			visit(key, value)
		}
	}
	for _, m := range merged {
		eachEntry(Resolve(m), seen, visit)
	}
}

// Merged returns the nodes that a member of a mapping merges, if its key is <<.
func Merged(key, value *yaml.Node) (sources []*yaml.Node, merges bool) {
	if Resolve(key).Tag != "!!merge" {
		return nil, false
	}
	if value = Resolve(value); value.Kind == yaml.SequenceNode {
		return value.Content, true
	}
	return []*yaml.Node{value}, true
}
