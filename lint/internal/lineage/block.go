package lineage

// This file adds the Block and Loop nodes, which mark the ranges of nodes that may be skipped.
// A range starts at the Block or Loop node. The field Index of that node is the first node after the range.

// A jumpKind says how far a statement jumps. The return of an error does not count as a jump.
type jumpKind int

const (
	noJump          jumpKind = iota
	leavesIteration          // break or continue
	leavesFunction           // return, or a jump to a label
)

// within adds a Block or a Loop around the nodes that walk adds, and returns the Block or Loop.
// If the walked code may jump, the code after it may be skipped too, and starts a new Block:
//
//	if done { return nil } // one Block
//	save()                 // another Block, to the end of the enclosing block
func (b *builder) within(op Op, walk func()) int {
	outerFarthest := b.farthestJump
	blocksBefore := len(b.openBlocks)
	b.farthestJump = noJump
	node := b.beginBlock(op)
	walk()
	b.endBlocks(blocksBefore)
	if op == Loop && b.farthestJump == leavesIteration {
		b.farthestJump = noJump // break and continue skip nothing after the loop
	}
	if b.farthestJump != noJump {
		b.beginBlock(Block)
	}
	b.farthestJump = max(b.farthestJump, outerFarthest)
	return node
}

func (b *builder) beginBlock(op Op) int {
	node := b.add(Node{Op: op})
	b.openBlocks = append(b.openBlocks, node)
	return node
}

// endBlocks ends the innermost open blocks, so that the given number of blocks stays open.
func (b *builder) endBlocks(keep int) {
	for _, block := range b.openBlocks[keep:] {
		b.graph[block].Index = len(b.graph)
	}
	b.openBlocks = b.openBlocks[:keep]
}
