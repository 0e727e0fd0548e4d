package lineage

import (
	"slices"
	"strconv"
	"strings"
)

// This file answers questions about one node, or about the nodes of one graph.

// Is reports whether a node is a Mix or an Element of a form.
func (n *Node) Is(form Form) bool {
	hasForm := n.Op == Mix || n.Op == Element
	return hasForm && Form(n.Index) == form
}

// Promotes reports whether a Mix of the form Embedded has a promoted field with a name.
func (n *Node) Promotes(name string) bool { return strings.Contains(n.Text, promotedEntry(name)) }

// promotedEntry returns the entry for a promoted field in the Text of a Mix of the form Embedded.
// The spaces delimit the name, so that a search for ID does not find OrderID.
func promotedEntry(name string) string { return " " + name + " " }

// valueSeparator separates the constants in the Text of a Guard.
const valueSeparator = "\x00"

// Values returns the constants of a Guard.
func (n *Node) Values() []string { return strings.Split(n.Text, valueSeparator) }

// Name returns the name of a Call's callee, without the package.
func (n *Node) Name() string { return n.Text[strings.LastIndexByte(n.Text, '.')+1:] }

// Fills reports whether the name of a Call's callee says that the callee writes
// its input into its last arguments, as in json.Unmarshal(data, &v).
func (n *Node) Fills() bool {
	name := n.Name()
	for _, prefix := range []string{"Scan", "StructScan", "Decode", "Unmarshal", "Bind", "ShouldBind"} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return slices.Contains([]string{"Read", "ReadFull", "ReadAtLeast", "BodyParser"}, name)
}

// Plain returns the node that a node is a mere copy of, or else the node itself. It skips conversions to an
// interface (Box), other conversions (Copy), and the nodes for a value after a call that may have changed it (After).
func (g Graph) Plain(node int) int {
	for {
		switch n := &g[node]; {
		case n.Op == Box, n.Op == After:
			node = n.In[0]
		case n.Is(Copy):
			node = n.In[len(n.In)-1]
		default:
			return node
		}
	}
}

// Identity returns a text that is equal for all nodes of one variable, field or element.
// The text is empty for a constant.
func (g Graph) Identity(node int) string {
	node = g.Plain(node)
	switch n := &g[node]; {
	case n.Op == Zero, n.Op == Const:
		return ""
	case n.Op == Global:
		return n.Key
	case n.Op == Update: // x is still the same variable after x.f = v
		return g.Identity(n.In[0])
	case n.Op == Field, n.Op == Element && n.Is(Blend): // x.f or x[i]
		owner, member := n.In[0], n.Text
		return g.Identity(owner) + "." + member
	}
	return strconv.Itoa(node)
}

// MadeOf reports whether a node, or any direct or indirect input of the node, passes a test.
func (g Graph) MadeOf(node int, test func(*Node) bool) bool {
	seen := map[int]bool{}
	var visit func(node int) bool
	visit = func(node int) bool {
		node = g.Plain(node)
		if seen[node] {
			return false
		}
		seen[node] = true
		return test(&g[node]) || slices.ContainsFunc(g[node].In, visit)
	}
	return visit(node)
}

// Loops returns the Loop nodes that enclose a node.
func (g Graph) Loops(node int) []int { return g.enclosing(node, Loop) }

// Choices returns the Choice nodes that decide whether a node is reached, or which input the node takes.
func (g Graph) Choices(node int) []int { return g.enclosing(node, Choice) }

// enclosing returns the nodes with an Op whose range contains a node, the outermost first.
func (g Graph) enclosing(node int, op Op) (found []int) {
	for i := range node {
		if g[i].Op == op && node < g[i].Index {
			found = append(found, i)
		}
	}
	return found
}

// Between reports whether the node call runs on every path from the node from to the later node to.
// Pass 0 as from for the start of the function, and 0 as to for its end. Here, the answer is false:
//
//	begin()           // from
//	if ok { save() }  // call
//	commit()          // to
func (g Graph) Between(from, call, to int) bool {
	// A block that starts before from and contains the call also contains from, so the search ends at from.
	for i := call - 1; i > from; i-- {
		mayBeSkipped := g[i].Op == Block || g[i].Op == Loop
		end := g[i].Index
		if mayBeSkipped && call < end { // the innermost block around the call must also contain to
			return call < to && to < end
		}
	}
	return true
}
