package provenance

import (
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/link"
)

// This file answers questions about an argument within its own declaration.

// Identity returns a text that is equal for equal arguments of one declaration, or for structs with
// an equal field ID. It is empty for a constant.
func (x *Index) Identity(s *link.Site, arg int) string {
	r := x.Argument(s, arg)
	if r.Frame == nil {
		return ""
	}
	g := r.Frame.Graph
	if literal := &g[g.Plain(r.Node)]; literal.Is(lineage.Record) { // Account{ID: id}
		for _, part := range literal.In {
			if field := &g[part]; field.Text == "ID" {
				value := field.In[0]
				return g.Identity(value)
			}
		}
	}
	return g.Identity(r.Node)
}

// FromInput reports whether an argument comes from a parameter, and not from a call of the program's own code or of
// a database. The difference matters for locks: a key that was read from the database often names a row that is
// locked already.
func (x *Index) FromInput(s *link.Site, arg int) bool {
	v := s.Args[arg]
	isFieldOfInput := v.Kind == effects.Field && v.Base != nil && v.Base.Kind != effects.Result
	// A field ID may identify a row that has been read, so the graph must tell where its struct comes from.
	if isFieldOfInput && !strings.HasSuffix(v.Text, ".ID") {
		return true
	}
	return x.uses(s, arg, isParameter) && !x.uses(s, arg, mayReadState)
}

// mayReadState reports whether a node is a call whose result depends on more than its operands.
// A Call node keeps its class in Index.
func mayReadState(n *lineage.Node) bool {
	return n.Op == lineage.Call && lineage.Class(n.Index) == lineage.Opaque
}

// IsItem reports whether an argument comes from an item of a range loop, and from a parameter.
func (x *Index) IsItem(s *link.Site, arg int) bool {
	return x.uses(s, arg, func(n *lineage.Node) bool { return n.Is(lineage.Ranged) }) && x.uses(s, arg, isParameter)
}

// uses reports whether an argument is made, within its declaration, of a node that passes a test.
func (x *Index) uses(s *link.Site, arg int, test func(*lineage.Node) bool) bool {
	r := x.Argument(s, arg)
	return r.Frame != nil && r.Frame.MadeOf(r.Node, test)
}

// isParameter reports whether a node is a parameter other than the receiver.
func isParameter(n *lineage.Node) bool { return n.Op == lineage.Param && n.Index >= firstArgument }
