package jsonschema

import "github.com/evctl/evctl/internal/syntax/jsondoc"

// A mark stands at a node that is needed.
type mark struct {
	met     bool     // some value comes to it, or its names count
	passed  bool     // it is on the way to a target of a reference
	kinds   kinds    // of these values
	ordinal int32    // of the node
	shapes  []*reach // of these values
}

// marks are those of one document. The zero value is ready to be reset.
type marks struct {
	byOrdinal []*mark
	made      []*mark // the first are in use, the others were
	used      int
}

// reset takes all marks away, for a document.
func (m *marks) reset(doc *jsondoc.Document) {
	for _, used := range m.made[:m.used] {
		m.byOrdinal[used.ordinal] = nil
	}
	if m.used = 0; len(m.byOrdinal) < doc.Values {
		m.byOrdinal = make([]*mark, doc.Values+doc.Values/4)
	}
}

// at returns the mark of a node, or nil.
func (m *marks) at(n *jsondoc.Node) *mark { return m.byOrdinal[n.Ordinal] }

// put returns the mark of a node, a new one if it has none.
func (m *marks) put(n *jsondoc.Node) *mark {
	if known := m.at(n); known != nil {
		return known
	}
	if m.used == len(m.made) {
		m.made = append(m.made, &mark{})
	}
	next := m.made[m.used]
	*next = mark{ordinal: n.Ordinal, shapes: next.shapes[:0]}
	m.byOrdinal[n.Ordinal], m.used = next, m.used+1
	return next
}
