package yamltree

import (
	"bytes"
	"errors"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
)

// TemplateMessage says what to do about a file of Helm or another template engine.
const TemplateMessage = "found a template action {{ … }}: render the file, for example with helm template, and name the result"

// IsTemplate reports whether a node is an unquoted {{ … }}, which YAML reads as a
// mapping whose key is a mapping.
func IsTemplate(node *yaml.Node) bool {
	opens := func(n *yaml.Node) bool { return n != nil && n.Kind == yaml.MappingNode && n.Style == yaml.FlowStyle }
	return opens(node) && len(node.Content) > 0 && opens(node.Content[0])
}

// ExplainTemplate replaces an [*Error] that an unquoted template action causes, on its
// line or the one before. Other errors are returned as they are.
func ExplainTemplate(text []byte, err error) error {
	invalid, ok := errors.AsType[*Error](err)
	if !ok {
		return err
	}
	number := 0
	for line := range bytes.Lines(text) {
		if number++; number > invalid.Position.Line {
			break
		}
		before, _, found := bytes.Cut(line, []byte("{{"))
		if found && number >= invalid.Position.Line-1 && !bytes.ContainsAny(before, `#"'`) {
			return &Error{Position: evctl.Position{File: invalid.Position.File, Line: number, Column: len(before) + 1}, Message: TemplateMessage}
		}
	}
	return err
}
