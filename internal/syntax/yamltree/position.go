package yamltree

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
)

// The last columns that are converted from runes, which the parser counts, to
// bytes. Longer lines are generated, and converting each of their columns would
// take quadratic time.
const (
	maxColumn     = 1000
	maxSpanColumn = 10_000
)

// Position returns where a node starts, or the start of the file for nil.
func (t *Tree) Position(node *yaml.Node) evctl.Position { return t.position(node, maxColumn) }

func (t *Tree) position(node *yaml.Node, lastColumn int) evctl.Position {
	if node == nil || node.Line == 0 {
		return evctl.Position{File: t.file, Line: 1, Column: 1}
	}
	p := evctl.Position{File: t.file, Line: node.Line, Column: node.Column}
	if node.Line > len(t.lines) || node.Column > lastColumn {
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

// Span is Position with an end on the same line: a scalar is as wide as its
// value, and any other node is one character wide.
func (t *Tree) Span(node *yaml.Node) evctl.Position {
	p := t.position(node, maxSpanColumn)
	if node.Column > maxSpanColumn {
		return p
	}
	width := len(t.rest(p))
	if node.Kind != yaml.ScalarNode {
		width = min(width, 1)
	} else if len(node.Value) < width && !strings.Contains(node.Value, "\n") {
		width = len(node.Value)
	}
	p.EndLine, p.EndColumn = p.Line, p.Column+width
	return p
}

// rest returns a line from a position on, without the line break.
func (t *Tree) rest(p evctl.Position) []byte {
	if p.Line > len(t.lines) || p.Column < 1 || p.Column > len(t.lines[p.Line-1]) {
		return nil
	}
	return bytes.TrimRight(t.lines[p.Line-1][p.Column-1:], "\r\n")
}
