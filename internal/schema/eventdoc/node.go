package eventdoc

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// Limits of one document with the files that it refers to.
const (
	maxFiles  = 1000
	maxValues = 2_000_000 // of one YAML file, and of all extracted schemas together
	maxHops   = 100       // references that lead to references
)

// A node is a value of a JSON or YAML file. Methods that look for a part accept nil.
type node struct {
	kind     jsondoc.Kind
	key      string // in the object that holds it
	text     string // a string's value, or the literal of another scalar
	children []*node
	at       evctl.Position // of a scalar, or of the key of an object or array
	source   *source
	draft    *node // the $schema that applies, if any
	template bool  // an unquoted {{ … }}
}

// A source is a file. A Protobuf file is one string.
type source struct {
	name   string
	raw    []byte // as UTF-8
	format evctl.Format
	root   *node
	gap    *Gap  // why there is no root
	err    error // why the file cannot be read
}

func (n *node) get(key string) *node {
	for _, child := range n.members() {
		if child.key == key {
			return child
		}
	}
	return nil
}

func (n *node) members() []*node {
	if !n.is(jsondoc.Object) {
		return nil
	}
	return n.children
}

func (n *node) is(kind jsondoc.Kind) bool { return n != nil && n.kind == kind }

func (n *node) isSet() bool { return n != nil && n.kind != jsondoc.Null }

// scalar returns a string or a number as text, or "".
func (n *node) scalar() string {
	if !n.is(jsondoc.String) && !n.is(jsondoc.Number) {
		return ""
	}
	return n.text
}

// ref returns the value of $ref if the node is a reference.
func (n *node) ref() *node {
	if ref := n.get("$ref"); ref.is(jsondoc.String) || ref.is(jsondoc.Null) || ref != nil && ref.template {
		return ref
	}
	return nil
}

func (n *node) gap(remedy, format string, args ...any) *Gap {
	return &Gap{Position: n.at, Cause: fmt.Sprintf(format, args...), Remedy: remedy}
}

// open reads a file, once.
func (r *reader) open(file string) *source {
	if s := r.files[file]; s != nil {
		return s
	}
	s := &source{name: file}
	r.files[file], r.doc.Files = s, append(r.doc.Files, file)
	raw, err := r.read(file)
	s.err = err
	if err == nil {
		err = s.parse(raw)
	}
	if r.texts[file] = s.raw; err == nil {
		s.root.inheritDraft(nil)
		return s
	}
	s.gap = &Gap{Position: evctl.Position{File: file}, Cause: err.Error(), Remedy: "correct the file"}
	s.gap.Content = r.digestUnparsed(s)
	if errors.Is(err, fs.ErrNotExist) {
		s.gap.Cause = "no such file"
	} else if e, ok := errors.AsType[*yamltree.Error](yamltree.ExplainTemplate(s.raw, err)); ok {
		s.gap.Position, s.gap.Cause = e.Position, e.Message
	} else if e, ok := errors.AsType[*jsondoc.Error](err); ok {
		s.gap.Position, s.gap.Cause = e.Position, e.Message
	} else if e, ok := errors.AsType[*schemafile.Error](err); ok {
		s.gap.Position, s.gap.Cause = e.Position, e.Message
	}
	return s
}

func (s *source) parse(raw []byte) (err error) {
	s.raw, _ = textenc.ToUTF8(raw) // the parsers report an error with its position
	text := s.raw
	ending := strings.ToLower(path.Ext(s.name))
	if ending != ".yaml" && ending != ".yml" {
		if s.format, text, err = schemafile.Decode(s.name, raw); err != nil {
			return err
		}
	}
	switch {
	case s.format == evctl.Protobuf:
		s.root = &node{kind: jsondoc.String, text: string(text), source: s, at: evctl.Position{File: s.name, Line: 1, Column: 1}}
	case s.format != "" || json.Valid(text):
		doc, err := jsondoc.Parse(s.name, text)
		if err != nil {
			return err
		}
		s.root = s.fromJSON(doc, doc.Root, doc.Root)
	default:
		return s.parseYAML(raw)
	}
	return nil
}

func (s *source) parseYAML(raw []byte) error {
	tree, err := yamltree.Parse(s.name, raw, yamltree.Limits{Bytes: jsondoc.MaxBytes, Depth: jsondoc.MaxDepth, Values: maxValues})
	if err != nil {
		return err
	}
	switch second, err := tree.Next(); {
	case err != nil:
		return err
	case second != nil:
		return &yamltree.Error{Position: tree.Position(second), Message: "found a second document, want one"}
	case tree.Root == nil:
		return &yamltree.Error{Position: tree.Position(nil), Message: "the file is empty, want a document"}
	}
	s.root = s.fromYAML(tree, tree.Root, tree.Root)
	return nil
}

func (s *source) fromJSON(doc *jsondoc.Document, key, value *jsondoc.Node) *node {
	n := &node{kind: value.Kind, text: value.Text, source: s}
	switch value.Kind {
	case jsondoc.Object, jsondoc.Array:
		if n.at = doc.Position(key.Start, key.Start+1); key != value {
			n.at = doc.Position(key.Start, key.End)
		}
	case jsondoc.Bool, jsondoc.Null:
		n.text = doc.Source(value)
		fallthrough
	default:
		n.at = doc.Position(value.Start, value.End)
	}
	for _, item := range value.Items {
		n.children = append(n.children, s.fromJSON(doc, item, item))
	}
	for _, m := range value.Members {
		child := s.fromJSON(doc, doc.Key(m), m.Value)
		child.key, n.children = m.Name, append(n.children, child)
	}
	return n
}

func (s *source) fromYAML(tree *yamltree.Tree, key, value *yaml.Node) *node {
	value = yamltree.Resolve(value)
	n := &node{source: s, at: tree.Span(key)}
	switch value.Kind {
	case yaml.MappingNode:
		n.kind = jsondoc.Object
		yamltree.Entries(value, func(key, value *yaml.Node) {
			child := s.fromYAML(tree, key, value)
			child.key, n.children = key.Value, append(n.children, child)
			n.template = n.template || yamltree.Resolve(key).Kind != yaml.ScalarNode
		})
	case yaml.SequenceNode:
		n.kind = jsondoc.Array
		for _, item := range value.Content {
			n.children = append(n.children, s.fromYAML(tree, item, item))
		}
	default:
		n.at = tree.Span(value)
		n.kind, n.text = scalarOf(value)
	}
	if n.template {
		line, _ := s.line(tree.Position(value).Line)
		n.text, n.children = string(bytes.TrimSpace(line)), nil
	}
	return n
}

// scalarOf keeps the literal of a number that JSON allows. What JSON lacks, such as .inf, is a string.
func scalarOf(y *yaml.Node) (jsondoc.Kind, string) {
	kind := jsondoc.Number
	switch tag := y.ShortTag(); {
	case y.Style == 0 && strings.Trim(y.Value, "0123456789+-.eE") == "" && json.Valid([]byte(y.Value)):
		return kind, y.Value
	case tag == "!!null":
		return jsondoc.Null, "null"
	case tag == "!!bool":
		kind = jsondoc.Bool
		fallthrough
	case tag == "!!int", tag == "!!float":
		var value any
		if y.Decode(&value) == nil {
			if literal, err := json.Marshal(value); err == nil {
				return kind, string(literal)
			}
		}
	}
	return jsondoc.String, y.Value
}

// line returns a line of the file, counted from 1, and the text from there on.
func (s *source) line(number int) (line, rest []byte) {
	rest = s.raw
	for ; number > 1; number-- {
		_, rest, _ = bytes.Cut(rest, []byte("\n"))
	}
	line, _, _ = bytes.Cut(rest, []byte("\n"))
	return line, rest
}
