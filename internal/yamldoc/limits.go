package yamldoc

import (
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// Limits of a configuration file.
const (
	MaxBytes = 1 << 20 // bytes of one file
	MaxDepth = 100     // nested sequences and mappings
	MaxNodes = 200_000 // values, each alias counted as what it stands for
)

// Limits bound the work that one file causes.
type Limits struct {
	Bytes int // of the file, as UTF-8
	Depth int // nested sequences and mappings
	Nodes int // values, each alias counted as what it stands for
}

// checkNesting bounds what the parser would recurse into, before it does.
func (d *Document) checkNesting(tokens token.Tokens) error {
	flow, line, opened := 0, 0, 0
	for _, tok := range tokens {
		if tok.Position.Line != line {
			line, opened = tok.Position.Line, 0
		}
		switch tok.Type {
		case token.SequenceStartType, token.MappingStartType:
			flow++
		case token.SequenceEndType, token.MappingEndType:
			flow--
		case token.SequenceEntryType, token.MappingKeyType, token.TagType, token.AnchorType:
			opened++
		}
		if flow > d.limits.Depth || opened > d.limits.Depth {
			return d.errorAt(tok, "nested deeper than the limit of %d", d.limits.Depth)
		}
	}
	return nil
}

// checkExpansion counts the values that decoding would make, and returns how
// many more there may be.
func (d *Document) checkExpansion(left int) (int, error) {
	e := expansion{doc: d, anchors: map[string]ast.Node{}, left: left}
	if err := e.visit(d.root, 0); err != nil {
		return 0, err
	}
	return e.left, nil
}

type expansion struct {
	doc     *Document
	anchors map[string]ast.Node
	left    int
}

func (e *expansion) visitEntry(entry *ast.MappingValueNode, depth int) *Error {
	switch entry.Key.(type) {
	case *ast.AnchorNode, *ast.AliasNode:
		if err := e.visit(entry.Key, depth); err != nil {
			return err
		}
	}
	return e.visit(entry.Value, depth)
}

func (e *expansion) visit(node ast.Node, depth int) *Error {
	if node == nil {
		return nil
	}
	if e.left--; e.left < 0 {
		return e.doc.errorAt(node.GetToken(), "aliases expand to more than the limit of %d values", e.doc.limits.Nodes)
	}
	if depth > e.doc.limits.Depth {
		return e.doc.errorAt(node.GetToken(), "nested deeper than the limit of %d", e.doc.limits.Depth)
	}
	switch n := node.(type) {
	case *ast.AnchorNode:
		e.anchors[n.Name.GetToken().Value] = n.Value
		return e.visit(n.Value, depth)
	case *ast.AliasNode:
		name := n.Value.GetToken()
		target, known := e.anchors[name.Value]
		if !known {
			return e.doc.errorAt(name, "alias of an anchor %q that is not defined above", name.Value)
		}
		e.doc.aliases[n] = target
		if err := e.visit(target, depth+1); err != nil {
			err.Position = e.doc.position(n.GetToken())
			return err
		}
	case *ast.TagNode:
		return e.visit(n.Value, depth)
	case *ast.MappingNode:
		for _, value := range n.Values {
			if err := e.visitEntry(value, depth+1); err != nil {
				return err
			}
		}
	case *ast.MappingValueNode:
		return e.visitEntry(n, depth+1)
	case *ast.SequenceNode:
		for _, value := range n.Values {
			if err := e.visit(value, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}
