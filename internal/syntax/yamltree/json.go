package yamltree

import (
	"encoding/json"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/jsonlayout"
)

// ToJSON converts a file of one document to JSON in which every key and value
// stands on its source line, and values at their source column where there is
// room. Aliases and merge keys are expanded in place. The error is an [*Error].
func ToJSON(file string, raw []byte, limits Limits) ([]byte, error) {
	t, err := Parse(file, raw, limits)
	if err != nil {
		return nil, err
	}
	switch second, err := t.Next(); {
	case err != nil:
		return nil, err
	case second != nil:
		return nil, t.errorAt(second, "found a second document, want one")
	case t.Root == nil:
		return nil, t.errorAt(nil, "the file is empty, want a document")
	}
	return JSONOf(t, t.Root)
}

// JSONOf converts one value of a tree, as [ToJSON] does.
func JSONOf(t *Tree, node *yaml.Node) ([]byte, error) {
	c := converter{Tree: t}
	c.item(node)
	return append(c.out.Bytes(), '\n'), c.err
}

// A converter writes nothing after its first error.
type converter struct {
	*Tree
	out jsonlayout.Writer
	err error
}

func (c *converter) moveTo(node *yaml.Node, shift int) {
	at := c.Position(node)
	c.out.MoveTo(at.Line, at.Column+shift)
}

// item writes a value that has no key. The brace of a block mapping takes the
// place of the dash before it.
func (c *converter) item(node *yaml.Node) {
	if node.Kind == yaml.MappingNode {
		c.moveTo(node, -2)
	} else {
		c.moveTo(node, 0)
	}
	c.value(Resolve(node))
}

func (c *converter) value(node *yaml.Node) {
	if c.err == nil && len(c.out.Bytes()) > jsondoc.MaxBytes {
		c.err = c.errorAt(node, "the document expands to more than the limit of %d bytes", jsondoc.MaxBytes)
	}
	if c.err != nil {
		return
	}
	if node.Kind == yaml.ScalarNode || node.Style&yaml.FlowStyle != 0 {
		c.moveTo(node, 0) // the bracket of a block collection follows its key
	}
	switch node.Kind {
	case yaml.MappingNode:
		c.out.Open('{')
		Entries(node, c.member)
		c.out.Close('}')
	case yaml.SequenceNode:
		c.out.Open('[')
		for _, item := range node.Content {
			c.item(item)
		}
		c.out.Close(']')
	default:
		c.scalar(node)
	}
}

func (c *converter) member(key, value *yaml.Node) {
	if c.err == nil && key.Kind != yaml.ScalarNode {
		c.err = c.errorAt(key, "the key is a list or mapping, want a string")
	}
	if c.err == nil {
		c.moveTo(key, -1)
		c.out.Key(key.Value)
		c.value(value)
	}
}

// scalar keeps the literal of a number that JSON allows, and rewrites others (0x1F, .5).
func (c *converter) scalar(node *yaml.Node) {
	switch tag := node.ShortTag(); {
	case node.Style == 0 && isJSONNumber(node.Value):
		c.out.Literal(node.Value)
	case tag == "!!null":
		c.out.Literal("null")
	case tag == "!!bool", tag == "!!int", tag == "!!float":
		var value any
		err := node.Decode(&value)
		literal, notJSON := json.Marshal(value)
		if err != nil || notJSON != nil {
			c.err = c.errorAt(node, "JSON has no value %s: change or quote it", node.Value)
		}
		c.out.Literal(string(literal))
	default:
		c.out.String(node.Value)
	}
}

func isJSONNumber(text string) bool {
	return strings.Trim(text, "0123456789+-.eE") == "" && json.Valid([]byte(text))
}
