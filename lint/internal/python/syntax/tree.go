package syntax

import "iter"

// A Kind says what a [Node] is, and which fields the node uses. The script lower.py has the same numbers.
type Kind uint8

// The kinds of nodes. A statement that is an expression is the expression's node. The tree has no docstring,
// "pass", "async" or "await".
const (
	Other Kind = iota // syntax without a kind of its own, such as "assert", "del" or a slice: the operands Args

	Module     // Body
	Import     // import Text as Target; Target is a Name, or nil. Each imported name has its own node.
	ImportFrom // from Text import Value as Target; Text keeps leading dots; Value and Target are always Names, maybe "*"
	Class      // @Decorators class Text(Args): Body
	Function   // @Decorators def Text(Args) -> Type: Body; Args are Parameters
	Lambda     // lambda Args: Body; Body is one Return
	Parameter  // Text: Type = Value; Text is "*args" or "**options" for the remaining arguments
	Assign     // Args[0] = Args[1]: Type = Value; also ":=" and "type"; Text is the operator of "+=", such as "+"
	Global     // global Text
	Nonlocal   // nonlocal Text
	Return     // return Value
	Raise      // raise Value
	Break      // break
	Continue   // continue
	If         // if Value: Body else: Else
	Match      // match Value: Args; Args are Cases
	Case       // case … if Value: Body; Text is "_" if the case matches everything
	For        // for Target in Value: Body else: Else
	While      // while Value: Body else: Else
	Try        // try: Body, the Handlers Args, else: Else finally: Finally
	Handler    // except Type as Target: Body
	With       // with Value as Target: Body; several items are nested nodes

	Name          // Text
	Attribute     // Value.Text
	Subscript     // Value[Args]
	Call          // Value(Args); Keywords come last
	Keyword       // the argument Text=Value, or **Value if Text is empty
	Starred       // *Value
	String        // Text; Type is the parsed Text of a forward reference, in an annotation or as in Optional["Order"]
	Format        // an f-string: the Strings and expressions Args
	Constant      // Text is "None", "True", "False", "Ellipsis" or a number; empty for bytes
	List          // the list, tuple or set of Args
	Dict          // Args are Pairs
	Pair          // Target: Value, or **Value if Target is nil
	Operator      // Text applied to Args: "and", "or", "not", "+", "%", "|", or empty for other operators and comparisons
	Conditional   // Body[0] if Value else Else[0]
	Comprehension // Body is one For, in which further Fors and Ifs nest; the innermost Body is the element or Pair
	Yield         // yield Value; Text is "from" for "yield from"

	// These kinds do not leave the package.
	comment // Text, in the Args of a Module; Last is the line of the code beside or below the comment
	invalid // replaces a Module; Text is the message of the parser
	tooDeep // replaces a Module
)

// A Node is a statement or an expression. A part that the source omits is nil.
type Node struct {
	Kind         Kind
	Line, Column int // start at 1; Column counts the bytes of UTF-8; a definition starts after its decorators
	Last         int // the last line
	Text         string

	Target, Value, Type                   *Node
	Decorators, Args, Body, Else, Finally []*Node
}

// Is reports whether the node, which may be nil, has the kind.
func (n *Node) Is(kind Kind) bool { return n != nil && n.Kind == kind }

// Children yields the direct parts of the node. The parts of an expression or assignment come in the order of evaluation.
func (n *Node) Children() iter.Seq[*Node] {
	return func(yield func(*Node) bool) {
		for _, part := range [...][]*Node{n.Decorators, {n.Type, n.Value, n.Target}, n.Args, n.Body, n.Else, n.Finally} {
			for _, child := range part {
				if child != nil && !yield(child) {
					return
				}
			}
		}
	}
}

// Walk visits the node, which may be nil, and then the descendants. Walk skips the parts of a node for which visit returns false.
func (n *Node) Walk(visit func(*Node) bool) {
	if n != nil && visit(n) {
		for child := range n.Children() {
			child.Walk(visit)
		}
	}
}
