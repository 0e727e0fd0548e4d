package protobuf

import (
	"bytes"

	"github.com/bufbuild/protocompile/ast"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
)

// ParseWithComments returns the syntax tree of a text that is within the limits.
func ParseWithComments(text []byte) (*ast.FileNode, error) {
	var bounded tree // applies the limits, but drops the comments
	if bounded.parse("", text); len(bounded.problems) > 0 {
		return nil, &SyntaxError{bounded.problems}
	}
	return parser.Parse("", bytes.NewReader(text), reporter.NewHandler(nil))
}
