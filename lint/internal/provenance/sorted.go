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
	n, g := node.Def(), node.Frame.Graph
	switch name := n.Name(); {
	case n.Is(lineage.Ordered): // a < b
		subjects = n.In
	case n.Op != lineage.Call || len(n.In) < 2:
	case strings.HasPrefix(n.Key, "sort."), strings.HasPrefix(name, "Sort"): // slices.Sort(ids)
		subjects = n.In[1:2]
	case name == "Compare", name == "Less", name == "Cmp": // bytes.Compare(a, b), a.Less(b)
		subjects = n.In[len(n.In)-2:]
	}
	if slices.ContainsFunc(subjects, func(in int) bool { return g[in].Op == lineage.Const }) {
		return nil
	}
	for _, in := range subjects {
		if call := node.To(g.Plain(in)).Maker().Def(); call.Name() == "String" { // a.String() < b.String()
			subjects = append(slices.Clip(subjects), call.In[0])
		}
	}
	return subjects
}
