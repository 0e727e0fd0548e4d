package wiring

// This file names the parts of a node. Each accessor is valid only for the Ops that its comment lists.

// Operand returns the only child of an Address, Copy, Convert, Spread, Error or Define, or of a unary Operator.
func (n *Node) Operand() *Node { return &n.Kids[0] }

// Operands returns the children of a binary Operator.
func (n *Node) Operands() (left, right *Node) { return &n.Kids[0], &n.Kids[1] }

// Owner returns x of the Field or Method x.Name, the receiver of a Func that has one, or the struct that a ReadKey fills.
func (n *Node) Owner() *Node { return &n.Kids[0] }

// FieldValue returns v of a Field that is a child of the Struct T{Name: v}.
func (n *Node) FieldValue() *Node { return &n.Kids[0] }

// Callee returns f of the Call f(a, b).
func (n *Node) Callee() *Node { return &n.Kids[0] }

// Args returns a and b of the Call f(a, b).
func (n *Node) Args() []Node { return n.Kids[1:] }

// Params returns the parameter names of a Literal. The receiver of a method comes first.
func (n *Node) Params() []string { return n.Names }

// Condition returns the test of a Branch.
func (n *Node) Condition() *Node { return &n.Kids[0] }

// Then returns the first arm of a Branch. In a [Go] or [Deferred] branch, that arm holds the call.
func (n *Node) Then() *Node { return &n.Kids[1] }

// Else returns the second arm of a Branch.
func (n *Node) Else() *Node { return &n.Kids[2] }

// Collection returns the expression over which an Each ranges.
func (n *Node) Collection() *Node { return &n.Kids[0] }

// Iteration returns the body of an Each.
func (n *Node) Iteration() *Node { return &n.Kids[1] }

// Sides returns both sides of an Assign, which has one source for each target.
func (n *Node) Sides() (targets, sources []Node) {
	half := len(n.Kids) / 2
	return n.Kids[:half], n.Kids[half:]
}
