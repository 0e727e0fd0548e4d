package delta

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
)

type avroReader struct {
	*Graph
	names  map[avro.Place]string
	types  map[*avro.Type]*node
	places map[Place]*node
}

func readAvro(g *Graph, s *evctl.Schema) error {
	parsed, err := avro.Parse(s)
	if err != nil {
		return err
	}
	r := avroReader{g, parsed.PlaceNames(), map[*avro.Type]*node{}, map[Place]*node{}}
	g.root = g.newNode("/", "")
	g.root.add("type", r.read(parsed.Root))
	for _, t := range parsed.Roots()[1:] {
		g.root.add(t.String(), r.read(t))
	}
	g.find = func(p Place) *node {
		extracted := r.places[Place{File: s.File, Path: p.Path}] // a finding names the file that embeds the schema
		return cmp.Or(r.places[Place{File: p.File, Path: p.Path}], extracted, g.root)
	}
	return nil
}

func (r avroReader) place(at avro.Place, n *node) {
	r.places[Place{File: at.Position.File, Path: at.Path}] = n
}

func (r avroReader) read(t *avro.Type) *node {
	if t == nil || r.types[t] != nil {
		return r.types[t]
	}
	text := fmt.Sprintf("%s %q %q %d %d %q %d %q %q", t.Kind, t.ShortName(), t.Logical.Name, t.Logical.Precision, t.Logical.Scale,
		t.ConnectName, t.Size, t.Default, slices.Sorted(t.Aliases()))
	n := r.newNode(r.names[t.Place], text)
	n.label = t.String()
	r.types[t] = n
	r.place(t.Place, n)
	for _, symbol := range t.Symbols {
		r.addMember(n, symbol, "").isOptional = t.HasDefault
	}
	for _, f := range t.Fields {
		field := r.addMember(n, f.Name, fmt.Sprintf("%q %q ", f.Name, f.Aliases))
		if f.Default != nil {
			field.isOptional = true
			field.text += string(f.Default.Canonical())
		}
		r.place(f.Place, field)
		field.add("type", r.read(f.Type))
	}
	for i, branch := range t.Branches {
		held := r.read(branch)
		r.place(t.Uses[i], held)
		n.add(held.label, held)
	}
	n.add("items", r.read(t.Items))
	return n
}
