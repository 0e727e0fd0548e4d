package lineage

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
)

// zero is the node of every zero value, and of an expression that is absent.
const zero = 0

// A builder walks one declaration in source order and appends a node for each value.
// A method that is named for an expression adds the expression's nodes, and returns the node of the result.
type builder struct {
	*Source
	references
	controlFlow

	key      string       // the unique name of the declared function
	receiver types.Object // the receiver of the declared function, if it is a method
	graph    Graph        // the nodes so far
	vars     variables    // the values of the variables at the current point
	fn       *function    // the innermost function
}

// variables maps each variable to its reaching definition. The map is nil in unreachable code.
type variables map[types.Object]int

// reachable reports whether any path leads to the point that the variables describe.
// No path leads to the point after a return statement or a jump.
func (v variables) reachable() bool { return v != nil }

// A controlFlow holds the builder's state about the statements that enclose the current point.
type controlFlow struct {
	depth          int         // the number of enclosing loops and function literals
	jumps          []variables // the variables at each break, goto or end of a clause, which the innermost loop or switch joins at its end
	continues      []variables // the variables at each continue, which the innermost loop joins at its end
	jumpingChoices []int       // the Choice nodes (if, switch) in the innermost loop that contain break or continue
	openBlocks     []int       // the Block and Loop nodes that have not ended
	farthestJump   jumpKind    // the farthest jump in the innermost block so far

	guard      int                         // the innermost Guard node (path condition) that holds here, or 0
	equalities map[*ast.BinaryExpr][]guard // for each comparison, the guards that hold if the operands are equal
}

// Build returns the graph of a function with the given key.
func (s *Source) Build(key string, sig *types.Signature, body *ast.BlockStmt) Graph {
	b := s.newBuilder(key)
	b.receiver = sig.Recv()
	b.function(key, sig, body)
	return b.graph
}

// BuildVariables returns the graph of the initial values of package variables.
func (s *Source) BuildVariables(key string, spec *ast.ValueSpec) Graph {
	b := s.newBuilder(key)
	b.declare(spec)
	return b.graph
}

func (s *Source) newBuilder(key string) *builder {
	if s.holds == nil {
		s.holds = map[types.Type]string{}
	}
	return &builder{
		Source:      s,
		references:  newReferences(),
		controlFlow: controlFlow{equalities: map[*ast.BinaryExpr][]guard{}},
		key:         key,
		graph:       make(Graph, 1, 64), // node 0 is zero
		vars:        variables{},
	}
}

// add appends a node and returns the node's index.
func (b *builder) add(n Node) int {
	b.graph = append(b.graph, n)
	return len(b.graph) - 1
}

// addTyped is like add, and sets Holds by the type of an expression.
func (b *builder) addTyped(e ast.Expr, n Node) int {
	n.Holds = b.holdsOf(b.Info.TypeOf(e))
	return b.add(n)
}

// addMix adds a value that is computed from all the inputs.
func (b *builder) addMix(form Form, inputs ...int) int {
	return b.add(Node{Op: Mix, Index: int(form), In: inputs})
}

func (b *builder) addUnknown(description string) int {
	return b.add(Node{Op: Unknown, Text: description})
}

// join returns the variables at a point where several paths meet. A variable with different
// definitions gets a new node with the given Op. The first reachable map is reused for the result.
func (b *builder) join(op Op, paths ...variables) (joined variables) {
	for _, path := range paths {
		if !joined.reachable() {
			joined = path
			continue
		}
		for _, v := range differing(joined, path) {
			joined[v] = b.add(Node{Op: op, In: []int{joined[v], path[v]}})
		}
	}
	return joined
}

// differing returns the variables that have different definitions on two paths, in source order.
func differing(first, second variables) (found []types.Object) {
	for v, node := range second {
		if other, ok := first[v]; ok && other != node {
			found = append(found, v)
		}
	}
	slices.SortFunc(found, func(x, y types.Object) int { return cmp.Compare(x.Pos(), y.Pos()) })
	return found
}
