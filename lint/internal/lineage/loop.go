package lineage

import (
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// This file walks loops. The body of a loop is walked once, inside a Loop node and a Choice node.
//
// The Loop node marks the nodes that may be repeated, and the Choice node records the condition that decides this.
// A counting loop repeats one operation, as a retry does. Any other loop visits a new item in each iteration.

func (b *builder) forStmt(s *ast.ForStmt) {
	b.statement(s.Init)
	counts := b.Counts(s) // the loop repeats an operation, instead of visiting items
	var bounds []int      // of a counter: the limit, and then the start
	var comparison string // "<" or "<="
	if limit := upperLimit(s); counts && limit != nil {
		counter, end := limit.X, limit.Y // the counter still has its start value here
		bounds = []int{b.value(end), b.value(counter)}
		comparison = limit.Op.String()
	}
	// The condition may read variables that the body changes, so loopBody walks it later. zero holds its place.
	choice := b.beginLoopChoice(zero)
	loop := b.within(Loop, func() {
		if counts {
			b.statement(s.Post) // comes first, so that the body sees a counter that changes, and not its start
		} else if step, ok := s.Post.(*ast.IncDecStmt); ok {
			// In `for i := 0; i < len(items); i++`, i identifies an item. So i becomes an Element
			// of the condition's node, which is computed from items.
			b.assign(step.X, b.add(Node{Op: Element, In: []int{b.value(s.Cond)}}))
		}
		b.loopBody(s.Body, func() {
			condition := b.value(s.Cond)
			b.graph[choice.node].With[0] = condition
		})
	})
	b.graph[loop].Start = b.place(s.Pos())
	b.graph[loop].With = bounds
	b.graph[loop].Text = comparison
	b.endLoopChoice(choice)
}

// upperLimit returns the condition of `for …; i < n; i++` or `for …; i <= n; i++`, and nil for any other loop.
func upperLimit(s *ast.ForStmt) *ast.BinaryExpr {
	step, ok := s.Post.(*ast.IncDecStmt)
	if !ok || step.Tok != token.INC {
		return nil
	}
	condition, ok := s.Cond.(*ast.BinaryExpr)
	if ok && (condition.Op == token.LSS || condition.Op == token.LEQ) {
		return condition
	}
	return nil
}

func (b *builder) rangeStmt(s *ast.RangeStmt) {
	collection := b.value(s.X)
	choice := b.beginLoopChoice(collection)
	loop := b.within(Loop, func() {
		key, value := b.rangeVariables(s, collection)
		b.loopBody(s.Body, func() {
			b.assign(s.Key, key)
			b.assign(s.Value, value)
			if v := b.declaredReference(s.Value); v != nil { // in for _, p := range orders, a change of p changes orders
				b.elementOf[v] = b.referent(s.X)
				b.initializers[v] = s.X
			}
		})
	})
	b.graph[loop].Start = b.place(s.Pos())
	switch underlying(b.Info.TypeOf(s.X)).(type) {
	case *types.Basic: // in `for range n`, n is the counter's limit
		b.graph[loop].With = []int{collection}
	case *types.Map: // marks the loop as a loop over a map
		b.graph[choice.node].Text = MapKey
	}
	b.endLoopChoice(choice)
}

// rangeVariables adds the nodes for the two variables of a range loop. The index of a list gets the node
// of its item, because both identify the item. The results key and value are the first and the second variable.
// A loop over a channel or a number has only the first, so both results are the same node.
func (b *builder) rangeVariables(s *ast.RangeStmt, collection int) (key, value int) {
	element := func(form Form, text string) int {
		return b.add(Node{Op: Element, Index: int(form), Text: text, In: []int{collection}})
	}
	t := underlying(b.Info.TypeOf(s.X))
	_, isChannel := t.(*types.Chan)
	_, isIterator := t.(*types.Signature)
	name := LastName(s.Value)
	switch {
	case b.Counts(s): // for attempt := range 3
		value = b.addUnknown("the counter of a loop")
	case isIterator:
		key = element(Yielded, name)
		value = element(YieldedSecond, "")
		return key, value
	case isChannel:
		value = element(Received, name)
	default:
		value = element(Ranged, name)
	}
	key = value
	if _, isMap := t.(*types.Map); isMap {
		key = element(Ranged, MapKey)
	}
	return key, value
}

// loopBody walks one iteration. It first calls head, which walks the condition or assigns the range variables.
// Afterwards, a variable has its value from before the loop, from a break or continue, or from the end of the body.
func (b *builder) loopBody(body *ast.BlockStmt, head func()) {
	carried := b.addLoopCarried(body)
	varsBefore := maps.Clone(b.vars)
	outerJumps, outerContinues := b.jumps, b.continues
	b.jumps, b.continues = nil, nil // these collect the variables at each break and continue of this loop
	b.depth++
	head()
	b.statements(body.List)
	b.depth--
	paths := slices.Concat(b.jumps, b.continues, []variables{varsBefore, b.vars})
	b.vars = b.join(Default, paths...)
	b.jumps, b.continues = outerJumps, outerContinues
	for node, v := range carried { // the next iteration starts with the values that this one leaves
		b.graph[node].In = append(b.graph[node].In, b.vars[v])
	}
}

// addLoopCarried adds a Default node, like a phi node, for each assignment in a loop's body to an outer variable,
// and returns the variables by node. The node's first input is the value before the loop. The caller adds the
// value after the body.
func (b *builder) addLoopCarried(body *ast.BlockStmt) map[int]types.Object {
	carried := map[int]types.Object{}
	for n := range ast.Preorder(body) {
		s, ok := n.(*ast.AssignStmt)
		if !ok || s.Tok == token.DEFINE {
			continue
		}
		for _, target := range s.Lhs {
			v := b.object(target)
			if before, defined := b.vars[v]; defined {
				node := b.add(Node{Op: Default, In: []int{before}})
				b.vars[v] = node
				carried[node] = v
			}
		}
	}
	return carried
}
