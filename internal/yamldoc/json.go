package yamldoc

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"

	"github.com/evctl/evctl/internal/jsondoc"
	"github.com/evctl/evctl/internal/jsonlayout"
)

// JSON returns the document as JSON in which every key and value stands on its
// source line, and values at their source column where there is room. Aliases
// and merge keys are expanded in place. The error is an [*Error].
func (d *Document) JSON() ([]byte, error) {
	var w jsonlayout.Writer
	if err := writeItem(&w, d.Root()); err != nil {
		return nil, err
	}
	return append(w.Bytes(), '\n'), nil
}

// writeItem writes a value that has no key. The brace of a block mapping takes
// the place of the dash before it.
func writeItem(w *jsonlayout.Writer, n Node) error {
	if at := n.Position(); n.IsMapping() {
		w.MoveTo(at.Line, at.Column-2)
	}
	return writeValue(w, n)
}

func writeValue(w *jsonlayout.Writer, n Node) error {
	if len(w.Bytes()) > jsondoc.MaxBytes {
		return &Error{n.Position(), fmt.Sprintf("the document expands to more than the limit of %d bytes", jsondoc.MaxBytes)}
	}
	if !isBlock(bare(n.node)) {
		at := n.ValuePosition()
		w.MoveTo(at.Line, at.Column)
	}
	switch {
	case n.IsMapping():
		return writeMapping(w, n)
	case n.IsList():
		w.Open('[')
		for _, item := range n.Items() {
			if err := writeItem(w, item); err != nil {
				return err
			}
		}
		w.Close(']')
		return nil
	}
	return writeScalar(w, n)
}

// isBlock reports whether a value is a collection without brackets.
func isBlock(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.MappingNode:
		return !n.IsFlowStyle
	case *ast.SequenceNode:
		return !n.IsFlowStyle
	case *ast.MappingValueNode:
		return true
	}
	return false
}

func writeMapping(w *jsonlayout.Writer, n Node) error {
	w.Open('{')
	for _, entry := range n.Entries() {
		at := entry.Value.Position()
		w.MoveTo(at.Line, at.Column-1)
		w.Key(entry.Key)
		if err := writeValue(w, entry.Value); err != nil {
			return err
		}
	}
	w.Close('}')
	return nil
}

func writeScalar(w *jsonlayout.Writer, n Node) error {
	if n.isTaggedString() {
		w.String(n.Text())
		return nil
	}
	switch v := n.value().(type) {
	case nil, *ast.NullNode:
		w.Literal("null")
	case *ast.BoolNode:
		w.Literal(strconv.FormatBool(v.Value))
	case *ast.InfinityNode, *ast.NanNode:
		return &Error{n.ValuePosition(), fmt.Sprintf("JSON has no number %s: write a finite number, or quote the value", n.Text())}
	case *ast.IntegerNode:
		w.Literal(numberLiteral(n.Text(), v.Value))
	case *ast.FloatNode:
		w.Literal(numberLiteral(n.Text(), v.Value))
	default:
		// The lexer takes 1e3 and numbers beyond 64 bits for strings.
		if v.GetToken().Type == token.StringType && isJSONNumber(n.Text()) {
			w.Literal(n.Text())
		} else {
			w.String(n.Text())
		}
	}
	return nil
}

// numberLiteral keeps a literal that JSON allows, and rewrites others (0x1F, .5).
func numberLiteral(literal string, value any) string {
	if isJSONNumber(literal) {
		return literal
	}
	return fmt.Sprint(value)
}

func isJSONNumber(text string) bool {
	return text != "" && strings.Trim(text, "0123456789+-.eE") == "" && json.Valid([]byte(text))
}

// isTaggedString reports whether the value has the tag !!str.
func (n Node) isTaggedString() bool {
	for at := n.node; ; {
		switch v := at.(type) {
		case *ast.AliasNode:
			at = n.doc.aliases[v]
		case *ast.AnchorNode:
			at = v.Value
		case *ast.TagNode:
			return v.Start.Value == "!!str"
		default:
			return false
		}
	}
}
