package lineage

import (
	"go/ast"
	"go/token"
)

// choice adds a Choice by some conditions. It returns the function that ends the Choice after its arms and their join.
// If an arm returns or jumps, the Choice also covers the rest of the function or of the loop.
func (b *builder) choice(conditions ...int) (node int, end func()) {
	node = b.add(Node{Op: Choice, With: conditions})
	returns, jumps := b.fn.returns, len(b.jumps)
	return node, func() {
		b.endChoices(node)
		switch {
		case b.fn.returns > returns:
			b.fn.returning = append(b.fn.returning, node)
		case len(b.jumps) > jumps:
			b.jumping = append(b.jumping, node)
		}
	}
}

// loopChoice is like choice, for the condition of a loop. A return in the body belongs to the Choice around that return.
func (b *builder) loopChoice(condition int) (node int, end func()) {
	node = b.add(Node{Op: Choice, With: []int{condition}})
	outer := b.jumping
	b.jumping = nil
	return node, func() {
		b.endChoices(append(b.jumping, node)...)
		b.jumping = outer
	}
}

func (b *builder) endChoices(nodes ...int) {
	for _, node := range nodes {
		b.graph[node].Index = len(b.graph)
	}
}

// testsFailure reports whether an expression compares an error with nil.
func (b *builder) testsFailure(e *ast.BinaryExpr) bool {
	compares := e.Op == token.EQL || e.Op == token.NEQ
	return compares && isError(b.Info.TypeOf(e.X)) && b.Info.Types[e.Y].IsNil()
}

// Choices returns the Choice nodes that decide whether a node is reached, or which of its inputs it takes.
func (g Graph) Choices(node int) (out []int) {
	for i := range node {
		if g[i].Op == Choice && node < g[i].Index {
			out = append(out, i)
		}
	}
	return out
}
