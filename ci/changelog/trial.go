package changelog

import (
	"bytes"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A trial isolates a change: it is a version with just one statement as the other
// version has it. A statement is taken out of the version that has it rather than
// put into the other, which may lack what it refers to.
type trial struct {
	of    *version
	at    statement
	with  statement   // in its place; absent: nothing
	along []statement // taken out with it
}

// schema returns the version as edited.
func (t trial) schema() *evctl.Schema {
	edits := map[*jsondoc.Document]edits{}
	for _, s := range append(slices.Clip(t.along), t.at) {
		if edits[s.doc] == nil {
			edits[s.doc] = map[*jsondoc.Node]statement{}
		}
		edits[s.doc][s.Node] = t.with
	}
	edited := *t.of.schema
	edited.Refs = maps.Clone(edited.Refs)
	for doc, list := range edits {
		text := list.write(nil, element{doc.Root, doc}, t.at.holder)
		if doc == t.of.root.doc {
			edited.Text = text
		}
		for name, ref := range t.of.schema.Refs {
			if ref.File == doc.File && bytes.Equal(ref.Text, doc.Text) {
				edited.Refs[name] = new(*ref)
				edited.Refs[name].Text = text
			}
		}
	}
	return &edited
}

// edits tell what stands in the place of values.
type edits map[*jsondoc.Node]statement

// write appends a value as edited. The members of holder take the keywords of
// what replaces them.
func (e edits) write(b []byte, v element, holder *jsondoc.Node) []byte {
	if with, replaced := e[v.Node]; replaced {
		return append(b, with.doc.Source(with.Node)...)
	}
	if v.Kind < jsondoc.Array {
		return append(b, v.doc.Source(v.Node)...)
	}
	b = append(b, v.doc.Text[v.Start])
	for _, item := range v.Items {
		if with, edited := e[item]; !edited || with.Node != nil {
			b = append(e.write(b, v.to(item), holder), ',')
		}
	}
	for _, m := range v.Members {
		with, edited := e[m.Value]
		if edited && v.Node == holder {
			m.Name = with.keyword
		}
		if !edited && !e.empties(m) || with.Node != nil {
			b = append(e.write(append(jsondoc.AppendString(b, m.Name), ':'), v.to(m.Value), holder), ',')
		}
	}
	return append(bytes.TrimSuffix(b, []byte(",")), v.doc.Text[v.End-1])
}

// empties reports whether nothing is left of a list that then says nothing.
func (e edits) empties(m jsondoc.Member) bool {
	return len(m.Value.Items) > 0 && (m.Name == "allOf" || m.Name == "required") && !slices.ContainsFunc(m.Value.Items, func(item *jsondoc.Node) bool {
		with, edited := e[item]
		return !edited || with.Node != nil
	})
}
