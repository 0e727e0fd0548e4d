package lineage

import (
	"go/ast"
)

// An escape says how far a statement jumps. A return that gives an error is none.
type escape int

const (
	stays escape = iota
	leavesTurn
	leavesFunction
)

// within adds a Block or Loop around the nodes of a walk. What follows a walk that may
// jump away is a Block too.
func (b *builder) within(op Op, walk func()) (node int) {
	outer, open := b.escape, len(b.blocks)
	node = b.add(Node{Op: op})
	b.escape, b.blocks = stays, append(b.blocks, node)
	walk()
	b.endBlocks(open)
	if op == Loop && b.escape == leavesTurn {
		b.escape = stays
	}
	if b.escape != stays {
		b.blocks = append(b.blocks, b.add(Node{Op: Block}))
	}
	b.escape = max(b.escape, outer)
	return node
}

// endBlocks ends all blocks but the first ones.
func (b *builder) endBlocks(keep int) {
	for _, block := range b.blocks[keep:] {
		b.graph[block].Index = len(b.graph)
	}
	b.blocks = b.blocks[:keep]
}

// fails reports whether a return statement is taken to give an error.
func (b *builder) fails(s *ast.ReturnStmt) bool {
	if len(s.Results) == 0 {
		return b.fn.failed
	}
	last := s.Results[len(s.Results)-1]
	_, named := last.(*ast.Ident)
	return b.isNewError(last) || isError(b.Info.TypeOf(last)) && (named || b.fn.failed)
}

// Loops returns the Loop nodes around a node.
func (g Graph) Loops(node int) (out []int) {
	for i, n := range g[:node] {
		if n.Op == Loop && node < n.Index {
			out = append(out, i)
		}
	}
	return out
}

// Between reports whether every path from one node to a later one passes a call. The
// first node is 0 for the start of a function, and the later one 0 for its end.
func (g Graph) Between(from, call, to int) bool {
	for i := call - 1; i > from; i-- {
		if n := g[i]; (n.Op == Block || n.Op == Loop) && call < n.Index {
			return call < to && to < n.Index
		}
	}
	return true
}
