// Package fieldlist lists the fields that a schema's own text declares, with their documentation,
// for people to read. It follows no reference and validates nothing, so a list tells nothing of other
// documents.
package fieldlist

import (
	"bytes"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text"
)

// A Group is a record, a message, or the top level or a definition of a JSON Schema.
type Group struct {
	Name, Doc string
	Fields    []Field
}

// A Field is one row of a group.
type Field struct {
	Parent string // the path to a nested property, such as "items[]."
	Name   string
	Type   string
	Notes  []string // such as "required", a default or a field number
	Doc    string
}

// Short bounds a text that many rows repeat, or that is put together from nested parts.
func Short(s string) string { return text.Clip(s, 200) }

// A lister collects the groups of a JSON document in the order of the text.
type lister struct {
	doc    *jsondoc.Document
	groups []*Group
}

func list(source []byte, walk func(*lister, *jsondoc.Node)) ([]*Group, error) {
	source, _ = jsondoc.KeepLast(bytes.TrimPrefix(source, []byte("\ufeff")))
	doc, err := jsondoc.Parse("", source)
	if err != nil {
		return nil, err
	}
	l := &lister{doc: doc}
	walk(l, doc.Root)
	return l.groups, nil
}

func (l *lister) group(name, doc string) *Group {
	g := &Group{Name: name, Doc: doc}
	l.groups = append(l.groups, g)
	return g
}

// defaultOf returns the note for the default of an Avro field or a property, if there is one.
func defaultOf(n *jsondoc.Node) []string {
	if value := n.Get("default"); value != nil {
		return []string{"default " + Short(string(value.Canonical()))}
	}
	return nil
}

func each(nodes []*jsondoc.Node, spell func(*jsondoc.Node) string) (texts []string) {
	for _, n := range nodes {
		if s := spell(n); s != "" {
			texts = append(texts, s)
		}
	}
	return texts
}
