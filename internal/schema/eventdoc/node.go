package eventdoc

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strconv"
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
	template bool // an unquoted {{ … }}
}

// A source is a file. A Protobuf file is one string.
type source struct {
	name   string
	raw    []byte // as UTF-8
	format evctl.Format
	root   *node
	gap    *Gap // why there is no root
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
	if err == nil {
		err = s.parse(raw)
	}
	if r.texts[file] = s.raw; err == nil {
		return s
	}
	s.gap = &Gap{Position: evctl.Position{File: file}, Cause: err.Error(), Remedy: "correct the file", Content: sha256.Sum256(raw)}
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

// resolve follows references until it reaches a value. n may be nil.
func (r *reader) resolve(n *node) (*node, *Gap) {
	hops := maxHops
	return r.follow(n, &hops)
}

func (r *reader) follow(n *node, hops *int) (_ *node, gap *Gap) {
	for gap == nil && n.ref() != nil {
		n, gap = r.target(n.ref(), hops)
	}
	if gap == nil && n != nil && n.template {
		return nil, n.templateGap()
	}
	return n, gap
}

func (n *node) templateGap() *Gap {
	return n.gap("render the file, and name the result under schemas", "found a template action: %s", n.text)
}

// target returns what the value of a $ref points at. A pointer may lead through references.
func (r *reader) target(ref *node, hops *int) (*node, *Gap) {
	const correct = "correct the reference, or add what it refers to"
	address, pointer, _ := strings.Cut(ref.text, "#")
	u, err := url.Parse(address)
	switch *hops--; {
	case ref.template:
		return nil, ref.templateGap()
	case ref.kind != jsondoc.String:
		return nil, ref.gap("put the reference in quotes: # starts a comment in YAML", "$ref has no value")
	case *hops < 0:
		return nil, ref.gap("let one of the references lead to a definition", "%q is part of a cycle of references", ref.text)
	case err != nil:
		return nil, ref.gap(correct, "%q is not a valid URI reference", ref.text)
	case u.IsAbs() || u.Host != "":
		return nil, ref.gap("copy the file into the repository, and refer to it by its path", "%q is a URL, and evctl fetches nothing", ref.text)
	}
	s := ref.source
	if address != "" {
		file := path.Join(path.Dir(s.name), u.Path)
		if path.IsAbs(u.Path) {
			file = path.Clean(u.Path)[1:]
		}
		if !fs.ValidPath(file) {
			return nil, ref.gap("copy the file into the repository", "%q leads out of the repository", ref.text)
		}
		if r.files[file] == nil && len(r.files) >= maxFiles {
			return nil, ref.gap("split the document", "the document refers to more files than the limit of %d", maxFiles)
		}
		if s = r.open(file); s.gap != nil && s.gap.Position.Line == 0 {
			return nil, ref.gap(correct, "%q: %s", ref.text, s.gap.Cause)
		} else if s.gap != nil {
			return nil, s.gap
		}
	}
	n, gap := r.descend(s.root, pointer, hops)
	if n == nil && gap == nil {
		gap = ref.gap(correct, "%q leads nowhere", ref.text)
	}
	return n, gap
}

// descend follows the JSON pointer of a URI's fragment, and returns nil where it leads nowhere.
func (r *reader) descend(n *node, pointer string, hops *int) (_ *node, gap *Gap) {
	if plain, err := url.PathUnescape(pointer); err == nil {
		pointer = plain
	}
	if pointer = strings.TrimPrefix(pointer, "/"); pointer == "" {
		return n, nil
	}
	for token := range strings.SplitSeq(pointer, "/") {
		if token = jsondoc.UnescapePointer(token); n.get(token) == nil {
			if n, gap = r.follow(n, hops); gap != nil {
				return nil, gap
			}
		}
		if i, err := strconv.Atoi(token); err == nil && n.is(jsondoc.Array) && i >= 0 && i < len(n.children) {
			n = n.children[i]
		} else {
			n = n.get(token)
		}
	}
	return n, nil
}

// merge applies a JSON Merge Patch. Either value may be nil, and neither is changed.
func (r *reader) merge(base, patch *node, depth int) *node {
	if base == nil || patch == nil {
		return cmp.Or(patch, base)
	}
	a, broken := r.resolve(base)
	b, _ := r.resolve(patch)
	if r.values++; broken != nil && b.is(jsondoc.Object) {
		return base // the extraction reports it
	}
	if !a.is(jsondoc.Object) || !b.is(jsondoc.Object) || a == b || depth > jsondoc.MaxDepth || r.values > maxValues {
		return patch
	}
	merged := *b
	merged.children = slices.DeleteFunc(slices.Clone(a.children), func(m *node) bool { return b.get(m.key) != nil })
	for _, m := range b.children {
		if m.kind != jsondoc.Null || a.get(m.key) == nil {
			merged.children = append(merged.children, r.merge(a.get(m.key), m, depth+1))
		}
	}
	merged.key = patch.key
	return &merged
}
