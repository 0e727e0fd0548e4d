package avro

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/opaque"
)

// A Program checks data of one schema. It may be used by many goroutines.
type Program struct {
	// ForWriter also checks the values of logical types. It is the program itself if
	// there is nothing more to check.
	ForWriter *Program

	root      *node
	plain     *Program // without logical types; nil unless root has some
	canonical []byte
}

// Canonical returns the schema's parsing canonical form, which the fingerprint of
// a single object is made of.
func (p *Program) Canonical() []byte { return p.canonical }

// A node is a type.
type node struct {
	kind     avro.Kind
	empty    bool // its data have no bytes
	size     int  // of a fixed
	symbols  int  // of an enum
	name     string
	items    *node
	branches []*node
	fields   []field
	day      int64      // of a time, in its unit
	digits   *precision // of a decimal
}

type field struct {
	name string
	node *node
}

// Compile prepares a schema. Errors are those of its text.
func Compile(s *evctl.Schema) (*Program, error) {
	if err := opaque.Refuse(s); err != nil {
		return nil, fmt.Errorf("compile %s: %w", s.SchemaRef, err)
	}
	parsed, err := avro.Parse(s)
	if err != nil {
		return nil, fmt.Errorf("compile %s: %w", s.SchemaRef, err)
	}
	if p := parsed.Protocol; p != nil && !p.ExplicitRoot && len(p.Types) == 0 {
		return nil, fmt.Errorf("compile %s: %s declares no type to check events against", s.SchemaRef, s.File)
	}
	p, _ := newProgram(parsed.Root, parsed.Canonical())
	if writer, nodes := newProgram(parsed.Root, p.canonical); nodes.restrict() {
		p.ForWriter, writer.plain = writer, p
	}
	return p, nil
}

func newProgram(root *avro.Type, canonical []byte) (*Program, compiler) {
	c := compiler{}
	p := &Program{root: c.node(root), canonical: canonical}
	p.ForWriter = p
	c.findEmpty()
	return p, c
}

// A compiler keeps a node for each named type: recursive schemas are cyclic.
type compiler map[*avro.Type]*node

func (c compiler) node(t *avro.Type) *node {
	if n := c[t]; n != nil {
		return n
	}
	n := &node{kind: t.Kind, size: t.Size, symbols: len(t.Symbols), name: t.String()}
	c[t] = n
	if t.Items != nil {
		n.items = c.node(t.Items)
	}
	for _, b := range t.Branches {
		n.branches = append(n.branches, c.node(b))
	}
	for _, f := range t.Fields {
		n.fields = append(n.fields, field{f.Name, c.node(f.Type)})
	}
	return n
}

// restrict applies the logical types, and reports whether one of them forbids values.
func (c compiler) restrict() (changed bool) {
	for t, n := range c {
		n.restrict(t.Logical)
		changed = changed || n.kind != t.Kind
	}
	return changed
}

// findEmpty marks the types whose data have no bytes: null, a fixed of size 0, a
// record of such. The least fixpoint: a record that holds itself has no datum.
func (c compiler) findEmpty() {
	for changed := true; changed; {
		changed = false
		for _, n := range c {
			if !n.empty && n.isEmpty() {
				n.empty, changed = true, true
			}
		}
	}
}

func (n *node) isEmpty() bool {
	switch n.kind {
	case avro.Null:
		return true
	case avro.Fixed:
		return n.size == 0
	case avro.Record:
		for _, f := range n.fields {
			if !f.node.empty {
				return false
			}
		}
		return true
	default:
		return false
	}
}
