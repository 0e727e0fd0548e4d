package jsonschema

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Speller prints parts of a schema with their references expanded. Spacing, the order of
// members, annotations and the names of definitions do not change the text. Digests of the
// text are stored, so it must never change.
type Speller struct{ bundle *bundle }

// NewSpeller indexes a schema and the documents that it refers to.
func NewSpeller(s *evctl.Schema) (*Speller, error) {
	parsed, err := jsondoc.Parse(s.File, s.Text)
	if err != nil {
		return nil, err
	}
	b, err := index(s, parsed, evctl.Semantics{})
	return &Speller{b}, err
}

// Root returns the top level of the schema's own document.
func (s *Speller) Root() *jsondoc.Node { return s.bundle.root.Root }

// SchemaAt returns the innermost schema that holds a pointer, or else the top level.
func (s *Speller) SchemaAt(pointer string) *jsondoc.Node {
	node, schema := s.Root(), s.Root()
	for _, token := range strings.Split(pointer, "/")[1:] {
		if node = node.Child(token); node == nil {
			break
		}
		if s.bundle.places[node] != nil {
			schema = node
		}
	}
	return schema
}

// PointerOf returns where a node stands in its document, if the node is a schema.
// In another document than the schema's own, the pointer starts with #.
func (s *Speller) PointerOf(node *jsondoc.Node) (string, bool) {
	switch p := s.bundle.places[node]; {
	case p == nil:
		return "", false
	case p.doc != s.bundle.root:
		return "#" + p.pointer, true
	default:
		return p.pointer, true
	}
}

// Target returns the schema that a node's $ref leads to, or nil.
func (s *Speller) Target(node *jsondoc.Node) *jsondoc.Node {
	p, ref := s.bundle.places[node], node.Get("$ref")
	if p == nil || ref == nil {
		return nil
	}
	if target := s.bundle.resolve(p, ref.Text); target != nil {
		return target.node
	}
	return nil
}

// IsUnspelled reports whether a keyword is an annotation or a declaration, which digests leave out.
func IsUnspelled(keyword string) bool {
	switch keyword {
	case "title", "description", "$comment", "examples", "deprecated", "$id", "id", "$anchor", "$defs", "definitions":
		return true
	}
	return false
}

// Spell prints the innermost schema that holds the pointer. With a property's name, it leaves
// out what that schema says of its other properties. A top level that accepts every event
// is printed with its definitions.
func (s *Speller) Spell(pointer, property string) []byte {
	w := spelling{bundle: s.bundle, seen: map[*place]int{}}
	at := s.bundle.places[s.SchemaAt(pointer)]
	switch {
	case at == nil:
		w.value(s.bundle.root.Root)
	case property == "":
		w.schema(at)
		if at.node == s.bundle.root.Root {
			definitions, _ := Definitions(at.node)
			slices.SortFunc(definitions, func(a, b Definition) int { return strings.Compare(a.Name, b.Name) })
			for _, d := range definitions {
				w.Write(jsondoc.AppendString(nil, d.Name))
				w.value(d.Node)
			}
		}
	default:
		w.schema(at, "properties", "required")
		fmt.Fprint(&w, slices.ContainsFunc(at.node.ItemsOf("required"), func(n *jsondoc.Node) bool { return n.Text == property }))
		if declared := at.node.Get("properties").Get(property); declared != nil {
			w.value(declared)
		}
	}
	return w.Bytes()
}

type spelling struct {
	bytes.Buffer
	bundle  *bundle
	seen    map[*place]int
	shallow bool // references are not expanded
	dynamic bool // all schemas are printed, or being printed
}

func (w *spelling) schema(p *place, omitted ...string) {
	if n, ok := w.seen[p]; ok {
		fmt.Fprintf(w, "#%d", n)
		return
	}
	if p.node.Kind != jsondoc.Object {
		w.Write(p.node.Canonical())
		return
	}
	w.seen[p] = len(w.seen)
	w.WriteByte('{')
	for _, m := range sortedMembers(p.node) {
		if !slices.Contains(omitted, m.Name) {
			w.keyword(p, m)
		}
	}
	w.WriteByte('}')
}

func (w *spelling) keyword(p *place, m jsondoc.Member) {
	if IsUnspelled(m.Name) {
		return
	}
	w.Write(jsondoc.AppendString(nil, m.Name))
	switch m.Name {
	case "$ref":
		if target := w.bundle.resolve(p, m.Value.Text); target != nil && !w.shallow {
			w.schema(target)
			return
		}
	case "$dynamicRef", "$recursiveRef": // the target depends on the way there
		if !w.dynamic {
			w.dynamic = true
			for _, other := range w.bundle.order {
				w.schema(other)
			}
		}
	case "enum", "required", "type":
		if m.Value.Kind == jsondoc.Array {
			var items [][]byte
			for _, item := range m.Value.Items {
				items = append(items, item.Canonical())
			}
			slices.SortFunc(items, bytes.Compare)
			fmt.Fprintf(w, "[%s]", bytes.Join(items, []byte(",")))
			return
		}
	}
	w.value(m.Value)
}

func (w *spelling) value(n *jsondoc.Node) {
	switch p := w.bundle.places[n]; {
	case p != nil:
		w.schema(p)
	case n.Kind == jsondoc.Object:
		w.WriteByte('{')
		for _, m := range sortedMembers(n) {
			w.Write(jsondoc.AppendString(nil, m.Name))
			w.value(m.Value)
		}
		w.WriteByte('}')
	case n.Kind == jsondoc.Array:
		w.WriteByte('[')
		for _, item := range n.Items {
			w.value(item)
			w.WriteByte(',')
		}
		w.WriteByte(']')
	default:
		w.Write(n.Canonical())
	}
}

func sortedMembers(n *jsondoc.Node) []jsondoc.Member {
	return slices.SortedFunc(slices.Values(n.Members), func(a, b jsondoc.Member) int { return strings.Compare(a.Name, b.Name) })
}
