package program

import (
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A tag picks the node for an object by the value of one member: under the lenient
// policy, the names that are known depend on it.
type tag struct {
	name          string
	strings       *table
	byString      []*node
	scalars       []*jsondoc.Node // the values that are no strings
	byScalar      []*node
	other, absent *node
}

func (k *compiler) tag(places []*jsonschema.Place, of *jsonschema.Tag) *tag {
	t := &tag{name: of.Name, other: k.node(places, of.Other), absent: k.node(places, of.Absent)}
	var strings []string
	for i, v := range of.Values {
		if n := k.node(places, of.Cases[i]); v.Kind == jsondoc.String {
			strings, t.byString = append(strings, v.Text), append(t.byString, n)
		} else {
			t.scalars, t.byScalar = append(t.scalars, v), append(t.byScalar, n)
		}
	}
	t.strings = newTable(strings)
	return t
}

// pick reads the object at i as far as its tag. It finds no faults: the node does.
func (m *Machine) pick(t *tag, i, depth int) *node {
	defer m.Trust(m.Trust(true))
	for i = m.Space(i + 1); m.at(i) == '"' && depth < MaxDepth; i = m.Space(i + 1) {
		name, end := m.Text(i)
		if end < 0 {
			break
		}
		if i = m.colon(end); i < 0 {
			break
		}
		if string(name) == t.name {
			return m.byValue(t, i)
		}
		if i = m.passOver(i, depth+1); i < 0 {
			break
		}
		if i = m.Space(i); m.at(i) != ',' {
			break
		}
	}
	return t.absent
}

func (m *Machine) byValue(t *tag, i int) *node {
	if m.at(i) == '"' {
		if said, end := m.Text(i); end >= 0 {
			if at := t.strings.find(said); at >= 0 {
				return t.byString[at]
			}
		}
		return t.other
	}
	for at, v := range t.scalars {
		if m.equals(v, i) >= 0 {
			return t.byScalar[at]
		}
	}
	return t.other
}
