package contentdigest

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
)

func avroSpeller(s *evctl.Schema) (func(Place) []byte, error) {
	parsed, err := avro.Parse(s)
	if err != nil {
		return nil, err
	}
	roots := parsed.Roots()
	types, fields := map[Place]*avro.Type{}, map[Place]*avro.Field{}
	owners, used := map[Place]user{}, users{} // the named type, and its field, that a place is part of
	placeOf := func(p avro.Place) Place { return Place{File: p.Position.File, Path: p.Path} }
	var visit func(t *avro.Type, by user)
	visit = func(t *avro.Type, by user) {
		if t.Name != "" {
			if used[t.Name] = append(used[t.Name], by); len(used[t.Name]) > 1 {
				return
			}
			by = user{owner: t.Name}
		}
		types[placeOf(t.Place)], owners[placeOf(t.Place)] = t, by
		for _, f := range t.Fields {
			fields[placeOf(f.Place)], owners[placeOf(f.Place)] = f, by
			visit(f.Type, user{t.Name, f.Name})
		}
		for i, branch := range t.Branches {
			types[placeOf(t.Uses[i])], owners[placeOf(t.Uses[i])] = branch, by
			visit(branch, by)
		}
		if t.Items != nil {
			visit(t.Items, by)
		}
	}
	for _, root := range roots {
		visit(root, user{})
	}
	return func(p Place) []byte {
		w := avroSpelling{seen: map[*avro.Type]bool{}}
		at := Place{File: p.File, Path: p.Path}
		for at.Path != "" && types[at] == nil && fields[at] == nil {
			at.Path = at.Path[:max(strings.LastIndexByte(at.Path, '/'), 0)]
		}
		switch t := types[at]; {
		case fields[at] != nil:
			w.field(fields[at])
		case t == nil:
			for _, root := range roots {
				w.spell(root)
			}
		case p.Member == "" || t.Kind != avro.Record:
			w.spell(t)
		case t.Field(p.Member) != nil:
			w.field(t.Field(p.Member))
		}
		w.WriteString(owners[at].field) // a path has only the position of a field
		used.print(&w, owners[at].owner)
		return w.Bytes()
	}, nil
}

type avroSpelling struct {
	bytes.Buffer
	seen map[*avro.Type]bool
}

func (w *avroSpelling) spell(t *avro.Type) {
	fmt.Fprintf(w, "(%s %q", t.Kind, t.Name)
	defer w.WriteByte(')')
	if t.Name != "" && w.seen[t] {
		return
	}
	w.seen[t] = true
	fmt.Fprintf(w, " %q %d %d %q %d %q %q %q", t.Logical.Name, t.Logical.Precision, t.Logical.Scale, t.ConnectName,
		t.Size, t.Symbols, t.Default, slices.Sorted(t.Aliases()))
	for _, f := range t.Fields {
		w.field(f)
	}
	for _, branch := range t.Branches {
		w.spell(branch)
	}
	if t.Items != nil {
		w.spell(t.Items)
	}
}

func (w *avroSpelling) field(f *avro.Field) {
	fmt.Fprintf(w, "%q%q", f.Name, f.Aliases)
	if f.Default != nil {
		w.Write(f.Default.Canonical())
	}
	w.spell(f.Type)
}
