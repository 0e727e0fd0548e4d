// Package lineage records what each value of a declaration is made of. Package effects
// stores the graph in a function's summary, and package keys follows it across calls.
package lineage

import "encoding/binary"

// An Op says how a node's value follows from its inputs.
type Op int

// The operations. In holds the inputs.
const (
	Zero    Op = iota // a zero value
	Unknown           // Text says what is not followed
	Const             // Text
	Global            // the package variable Text
	Param             // operand Index of the function with the key Text; operand 0 is the receiver
	Mix               // all inputs together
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
	out := make([]byte, 0, 12*len(g))
	texts := map[string]int{"": 0}
	for _, n := range g {
		for _, v := range [...]int{int(n.Op), n.Index, n.Line, n.Column, n.Depth, len(n.In)} {
			out = binary.AppendUvarint(out, uint64(v))
		}
		for _, v := range n.In {
			out = binary.AppendUvarint(out, uint64(v))
		}
		for _, text := range [...]string{n.Text, n.Holds} {
			i, seen := texts[text]
			if seen {
				out = binary.AppendUvarint(out, uint64(i))
				continue
			}
			out = binary.AppendUvarint(binary.AppendUvarint(out, uint64(len(texts))), uint64(len(text)))
			out, texts[text] = append(out, text...), len(texts)
		}
	}
	return out
}

// Decode is the inverse of [Graph.Encode]. It returns nil for truncated data.
func Decode(data []byte) Graph {
	texts, ok := []string{""}, true
	number := func() int {
		v, size := binary.Uvarint(data)
		if ok = ok && size > 0 && v < 1<<31; !ok {
			return 0
		}
		data = data[size:]
		return int(v)
	}
	text := func() string {
		if i := number(); i < len(texts) {
			return texts[i]
		}
		size := number()
		if ok = ok && size <= len(data); !ok {
			return ""
		}
		texts, data = append(texts, string(data[:size])), data[size:]
		return texts[len(texts)-1]
	}
	var g Graph
	for len(data) > 0 {
		n := Node{Op: Op(number()), Index: number(), Line: number(), Column: number(), Depth: number()}
		for i := number(); i > 0 && ok; i-- {
			n.In = append(n.In, number())
		}
		if n.Text, n.Holds = text(), text(); !ok {
			return nil
		}
		g = append(g, n)
	}
	return g
}
