package lineage

// This file adds the Choice nodes, which record the conditions that a node is control-dependent on.
// A Choice covers the nodes from itself up to its Index, and its field With lists the conditions.
// In the following code, the range includes save(), which runs only if the condition is false:
//
//	if cached { return nil }
//	save()

// A branchChoice is the open Choice node of an if, switch or select statement.
type branchChoice struct {
	node          int
	returnsBefore int // the number of the function's return statements before the Choice
	jumpsBefore   int // the number of break and continue statements before the Choice
}

func (b *builder) beginChoice(condition int) branchChoice {
	node := b.add(Node{Op: Choice, With: []int{condition}})
	return branchChoice{node: node, returnsBefore: b.fn.returns, jumpsBefore: b.jumpCount()}
}

func (b *builder) jumpCount() int { return len(b.jumps) + len(b.continues) }

// addConditions adds the expressions of a case clause to the Choice of a switch.
func (b *builder) addConditions(c branchChoice, conditions []int) {
	b.graph[c.node].With = append(b.graph[c.node].With, conditions...)
}

// endChoice ends a Choice after its arms and their join. If an arm returns or jumps,
// the Choice is later extended to the end of the function or of the loop.
func (b *builder) endChoice(c branchChoice) {
	b.endChoices(c.node)
	switch {
	case b.fn.returns > c.returnsBefore:
		b.fn.returningChoices = append(b.fn.returningChoices, c.node)
	case b.jumpCount() > c.jumpsBefore:
		b.jumpingChoices = append(b.jumpingChoices, c.node)
	}
}

// A loopChoice is the open Choice node of a loop. A return statement in the body does not extend this Choice.
type loopChoice struct {
	node         int
	outerJumping []int // the jumpingChoices of the enclosing loop
}

func (b *builder) beginLoopChoice(condition int) loopChoice {
	c := loopChoice{node: b.add(Node{Op: Choice, With: []int{condition}}), outerJumping: b.jumpingChoices}
	b.jumpingChoices = nil
	return c
}

func (b *builder) endLoopChoice(c loopChoice) {
	b.endChoices(c.node)
	b.endChoices(b.jumpingChoices...)
	b.jumpingChoices = c.outerJumping
}

// endChoices makes the range of each Choice node end at the current point.
func (b *builder) endChoices(nodes ...int) {
	for _, node := range nodes {
		b.graph[node].Index = len(b.graph)
	}
}
