package provenance

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file recognises the code that puts values in order.

// Sorted reports whether an argument has been sorted, or compared with another value.
func (x *Index) Sorted(s *link.Site, arg int) bool {
	return x.checked(check{subjects: orders, covers: func(trace.Step) bool { return true }}, s, arg)
}

// orders returns the values that a node sorts, or compares with each other. A comparison with a constant does not count.
func orders(node trace.Ref) (subjects []int) {
	g := node.Frame.Graph
	subjects = comparedOperands(node.Def())
	if slices.ContainsFunc(subjects, func(in int) bool { return g[in].Op == lineage.Const }) {
		return nil
	}
	for _, in := range subjects {
		maker := node.To(g.Plain(in)).Maker().Def()
		if maker.Name() == "String" { // a.String() < b.String() orders a and b too
			receiver := maker.In[receiverOperand]
			subjects = append(slices.Clip(subjects), receiver)
		}
	}
	return subjects
}

// comparedOperands returns the inputs that a node sorts or compares, constants included.
func comparedOperands(n *lineage.Node) []int {
	if n.Is(lineage.Ordered) { // a < b
		return n.In
	}
	isCallWithArguments := n.Op == lineage.Call && len(n.In) > firstArgument
	if !isCallWithArguments {
		return nil
	}
	switch name := n.Name(); {
	case strings.HasPrefix(n.Key, "sort."), strings.HasPrefix(name, "Sort"): // slices.Sort(ids)
		return n.In[firstArgument : firstArgument+1]
	case name == "Compare", name == "Less", name == "Cmp": // bytes.Compare(a, b), a.Less(b)
		lastTwoOperands := n.In[len(n.In)-2:]
		return lastTwoOperands
	}
	return nil
}
