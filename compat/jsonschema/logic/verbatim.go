package logic

import "slices"

// Verbatim returns a graph whose literals say the same word for word: nothing
// that sub-schemas mention is simplified away. They serve to look up names, not
// to judge values. Where resolving has simplified nothing away so far, it is
// the same graph.
func (g *Graph) Verbatim() *Graph {
	if !g.lossy {
		return g
	}
	words := &Graph{table: g.table, vertices: slices.Clone(g.vertices), nodes: g.nodes, wording: verbatim}
	for i := range words.vertices {
		v := &words.vertices[i]
		v.resolved, v.lit = v.given, v.words
	}
	return words
}

// Keep returns the node with its arguments, word for word: contradictions and
// alternatives that are no choice stay.
func (t *Table) Keep(n Node, args []Lit) Lit {
	switch n.Kind {
	case And:
		return t.All(args...)
	case OneOf:
		return t.Choice(args...)
	case AtLeast, AtMost:
		if args[0] != True {
			n.Args = args
			return t.intern(n)
		}
	}
	return t.Make(n, args)
}

// Any states word for word that at least one of the literals holds.
func (t *Table) Any(args ...Lit) Lit {
	negated := make([]Lit, len(args))
	for i, arg := range args {
		negated[i] = arg.Not()
	}
	return t.All(negated...).Not()
}

// Choice states word for word that one of the literals holds. Unlike a disjunction,
// it is not settled by a literal that is true.
func (t *Table) Choice(args ...Lit) Lit {
	args = slices.DeleteFunc(slices.Clone(args), func(l Lit) bool { return l == False })
	switch len(args) {
	case 0:
		return False
	case 1:
		return args[0]
	}
	t.Sort(args)
	return t.intern(Node{Kind: OneOf, Args: args})
}

// All states word for word that all literals hold.
func (t *Table) All(args ...Lit) Lit {
	if len(args) == 1 {
		return args[0]
	}
	flat := make([]Lit, 0, len(args))
	for _, arg := range args {
		if n := t.Node(arg); n.Kind == And && !arg.Negative() && len(n.Args) <= maxFlat {
			flat = append(flat, n.Args...)
		} else if arg != True {
			flat = append(flat, arg)
		}
	}
	t.Sort(flat)
	flat = slices.Compact(flat)
	switch len(flat) {
	case 0:
		return True
	case 1:
		return flat[0]
	}
	return t.intern(Node{Kind: And, Args: flat})
}

// Aside adds a statement that repeats the branches beside it. It says the same as the
// statement; word for word, it also holds a stand-in for those who prune the branches.
func (g *Graph) Aside(says Ref, standIn Lit) Ref {
	return g.Node(Node{Kind: OneOf}, says, g.Given(False, g.table.All(False, g.table.asideMark(), standIn)))
}

// asideMark is an atom that no schema has.
func (t *Table) asideMark() Lit { return t.intern(Node{Kind: MinLength, N: Endless}) }

// StandIn returns that of a node that [Graph.Aside] made.
func (t *Table) StandIn(n *Node) (standIn Lit, ok bool) {
	if n.Kind != OneOf || len(n.Args) != 2 {
		return True, false
	}
	for _, arg := range n.Args {
		if mark := t.Node(arg); mark.Kind == And && !arg.Negative() && slices.Contains(mark.Args, False) && slices.Contains(mark.Args, t.asideMark()) {
			return t.All(slices.DeleteFunc(slices.Clone(mark.Args), func(l Lit) bool { return l == False || l == t.asideMark() })...), true
		}
	}
	return True, false
}
