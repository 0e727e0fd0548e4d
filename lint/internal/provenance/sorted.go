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
	ordering := check{
		subjects: orderedValues,
		covers:   func(trace.Step) bool { return true }, // after a sort of rows, rows[i].ID counts as sorted too
	}
	return x.checked(ordering, s, arg)
}

// orderedValues returns the values that a node sorts, or compares with each other. A comparison with a constant does not count.
func orderedValues(node trace.Ref) []int {
	g := node.Frame.Graph
	operands := comparedOperands(node.Def())
	if slices.ContainsFunc(operands, func(in int) bool { return g[in].Op == lineage.Const }) {
		return nil
	}
	var receivers []int // a.String() < b.String() orders a and b too
	for _, operand := range operands {
		if receiver, ok := receiverOfString(node.To(operand)); ok {
			receivers = append(receivers, receiver)
		}
	}
	return slices.Concat(operands, receivers)
}

// receiverOfString returns the node of a, if a value is a.String() or a conversion of that result.
func receiverOfString(value trace.Ref) (receiver int, ok bool) {
	unconverted := value.To(value.Frame.Graph.Plain(value.Node))
	call := unconverted.Maker().Def() // an Unknown node if no call has made the value
	if call.Name() != "String" {
		return 0, false
	}
	return call.In[receiverOperand], true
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
	case name == "Compare", name == "Less", name == "Cmp":
		// Input 0 is the receiver, or a zero value for a function. So the inputs are (a, b)
		// in a.Less(b), and (zero, a, b) in bytes.Compare(a, b). Both lists end with a and b.
		return n.In[len(n.In)-2:]
	}
	return nil
}
