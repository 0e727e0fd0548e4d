// Package lineage records what each value of a declaration is made of. Package effects
// stores the graph in a function's summary, and package keys follows it across calls.
package lineage

import "github.com/evctl/evctl/lint/internal/varint"

// An Op says how a node's value follows from its inputs.
type Op int

// The operations. In holds the inputs.
const (
	Zero    Op = iota // a zero value
	Unknown           // Text says what is not followed
	Const             // Text
	Global            // a value that many operations share, such as a package variable; Text describes it
	Param             // operand Index of the function with the key Text; operand 0 is the receiver
	Mix               // all inputs together; Text is Sum if they are numbers that are added or subtracted
	Either            // one of the inputs
	Default           // one of the inputs, chosen by a test that a value is not empty
	Field             // field or map entry Text of In[0]
	Element           // an element of In[0]
	Part              // In[0] as field, entry or header Text, or under the name In[1]
	Update            // In[0] with the Part In[1]
	Call              // the function Text at Line and Column; In[0] is the receiver or the called value
	Result            // result Index of the Call In[0]
	After             // In[0] after it was operand Index of the Call In[1]
	Return            // result Index of the function with the key Text
	Exit              // operand Index of the function with the key Text, when the function returns
	Block             // no value: the nodes from here to Index may be skipped
	Loop              // no value: the nodes from here to Index may be skipped or repeated
)

// A Class says what a call returns if the repository and the catalogue do not.
type Class int

// The classes, which a Call holds in Index.
const (
	Opaque   Class = iota // depends on state that is not followed
	Computed              // follows from the operands, as far as the signature shows
	Pure                  // follows from the operands
	Random
	Clock
)

// Values of Node.Holds other than the name of a field.
const (
	Scalar  = "-" // a string or number
	Context = "@" // a context.Context
	Carrier = "*" // a library's type with a place for a key, such as headers
)

// Sum is the Text of a Mix that adds or subtracts.
const Sum = "+"

// A Node is one value. Nodes are numbered in source order, and node 0 is a Zero.
type Node struct {
	Op           Op
	Text         string
	Index        int
	In           []int
	Holds        string // by the value's type: its field for an idempotency key, or one of the constants
	Line, Column int
	Depth        int // of a Call: the number of loops and function literals around it
}

// A Graph holds the values of a declaration and its function literals.
type Graph []Node

// Encode returns the compact form that a summary holds.
func (g Graph) Encode() []byte {
	w := varint.Writer{Data: make([]byte, 0, 12*len(g))}
	for _, n := range g {
		w.Number(int(n.Op), n.Index, n.Line, n.Column, n.Depth, len(n.In))
		w.Number(n.In...)
		w.Text(n.Text)
		w.Text(n.Holds)
	}
	return w.Data
}

// Decode is the inverse of [Graph.Encode]. It returns nil for truncated data.
func Decode(data []byte) (g Graph) {
	r := varint.Reader{Data: data}
	number := func() int { return r.Number(varint.Max) }
	for len(r.Data) > 0 {
		n := Node{Op: Op(number()), Index: number(), Line: number(), Column: number(), Depth: number()}
		for range r.Length() {
			n.In = append(n.In, number())
		}
		if n.Text, n.Holds = r.Text(), r.Text(); r.Broken {
			return nil
		}
		g = append(g, n)
	}
	return g
}
