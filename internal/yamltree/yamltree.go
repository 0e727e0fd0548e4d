// Package yamltree parses YAML that other tools also read, such as JSON Schemas
// and OpenAPI documents, into a bounded tree with positions.
//
// It uses go.yaml.in/yaml, which accepts what libyaml accepts and takes linear
// time. The parser of package yamldoc defines what stored configuration files
// mean, but refuses some valid YAML and is quadratic in the keys of a mapping.
package yamltree

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/textenc"
)

// Limits bound the work that one file causes.
type Limits struct {
	Bytes  int // of the file, as UTF-8
	Depth  int // nested sequences, mappings and aliases
	Values int // keys and values, each alias counted as what it stands for
}

// An Error is a text that is not YAML, or is over a limit.
type Error struct {
	Position evctl.Position
	Message  string
}

func (e *Error) Error() string { return e.Position.String() + ": " + e.Message }

// A Tree is the first document of a file that is not empty. It has no duplicate
// keys and no cycles of aliases.
type Tree struct {
	Root   *yaml.Node // nil if the file has no such document
	Values int        // as Limits counts them

	file    string
	lines   [][]byte
	limits  Limits
	decoder *yaml.Decoder // at the next document
}

// Parse reads a file in UTF-8 or UTF-16. The error is an [*Error].
func Parse(file string, raw []byte, limits Limits) (*Tree, error) {
	t := &Tree{file: file, limits: limits}
	text, err := textenc.ToUTF8(raw)
	switch {
	case err != nil:
		return nil, t.errorAt(nil, "%v", err)
	case len(text) > limits.Bytes:
		return nil, t.errorAt(nil, "%d bytes are over the limit of %d for one YAML file", len(text), limits.Bytes)
	case !utf8.Valid(text):
		return nil, t.errorAt(nil, "found invalid UTF-8")
	}
	t.lines = bytes.SplitAfter(text, []byte("\n"))
	t.decoder = yaml.NewDecoder(bytes.NewReader(withoutVersion(text)))
	if t.Root, err = t.nextDocument(); err == nil && t.Root != nil {
		err = t.check(t.Root, 0)
	}
	return t, err
}

// withoutVersion turns a %YAML directive into a comment: the parser refuses 1.2.
func withoutVersion(text []byte) []byte {
	offset := 0
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(line, []byte("%YAML ")) {
			text = bytes.Clone(text)
			text[offset] = '#'
		} else if content := bytes.TrimSpace(line); len(content) > 0 && content[0] != '#' {
			break
		}
		offset += len(line)
	}
	return text
}

// nextDocument skips empty documents, and returns nil at the end of the file.
func (t *Tree) nextDocument() (*yaml.Node, error) {
	for {
		var document yaml.Node
		if err := t.decoder.Decode(&document); err == io.EOF {
			return nil, nil
		} else if err != nil {
			return nil, t.syntaxError(err)
		}
		if len(document.Content) > 0 && document.Content[0].Tag != "!!null" {
			return document.Content[0], nil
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
		return t.check(node.Alias, depth+1)
	}
	seen := map[string]int{}
	for i, child := range node.Content {
		if key := Resolve(child); node.Kind == yaml.MappingNode && i%2 == 0 {
			if line, twice := seen[key.Value]; twice && key.Value != "<<" {
				return t.errorAt(child, "key %q stands twice, first in line %d", key.Value, line)
			}
			seen[key.Value] = child.Line
		}
		if err := t.check(child, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// syntaxError gives an error of the parser its position.
func (t *Tree) syntaxError(err error) error {
	if load, ok := errors.AsType[*yaml.LoadError](err); ok {
		at := &yaml.Node{Line: load.Mark.Line, Column: load.Mark.Column}
		return t.errorAt(at, "%s", load.Message)
	}
	return t.errorAt(nil, "%v", err)
}

func (t *Tree) errorAt(node *yaml.Node, format string, args ...any) error {
	return &Error{t.Position(node), fmt.Sprintf(format, args...)}
}

// maxColumn is the last column that Position converts. Longer lines are
// generated, and converting each of their columns would take quadratic time.
const maxColumn = 1000

// Position returns where a node starts, or the start of the file for nil. It
// counts columns in bytes, up to maxColumn; the parser counts them in runes.
func (t *Tree) Position(node *yaml.Node) evctl.Position {
	if node == nil || node.Line == 0 {
		return evctl.Position{File: t.file, Line: 1, Column: 1}
	}
	p := evctl.Position{File: t.file, Line: node.Line, Column: node.Column}
	if node.Line > len(t.lines) || node.Column > maxColumn {
		return p
	}
	line := t.lines[node.Line-1]
	rest := line
	for range node.Column - 1 {
		_, size := utf8.DecodeRune(rest)
		rest = rest[size:]
	}
	p.Column = len(line) - len(rest) + 1
	return p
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
		switch {
		case key.Tag == "!!merge" && value.Kind == yaml.SequenceNode:
			merged = append(merged, value.Content...)
		case key.Tag == "!!merge":
			merged = append(merged, value)
		case !seen[key.Value]:
			seen[key.Value] = true
			visit(key, value)
		}
	}
	for _, m := range merged {
		eachEntry(Resolve(m), seen, visit)
	}
}
