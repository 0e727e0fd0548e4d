// Package lineage records what each value of a declaration is made of. Package effects
// stores the graph in a function's summary, and package trace follows it across calls.
package lineage

import (
	"slices"
	"strconv"
	"strings"
)

// An Op says how a node's value follows from its inputs.
type Op int

// The operations. In holds the inputs.
const (
	Zero      Op = iota // a zero value
	Unknown             // Text says what is not followed
	Const               // Text
	Global              // a value that many operations share, such as a package variable; Text describes it
	Param               // operand Index of the function with the key Text; operand 0 is the receiver
	Mix                 // all inputs together, in the Form Index
	Either              // one of the inputs
	Default             // one of the inputs, chosen by a test that a value is not empty
	Field               // field or map entry Text of In[0]
	Element             // an element of In[0], got in the Form Index; Text is its index or its variable
	Part                // In[0] as field, entry or header Text, or under the name In[1]
	Update              // In[0] with the Part In[1]
	Call                // the function Text at Line and Column; In[0] is the receiver or the called value
	Result              // result Index of the Call In[0]
	After               // In[0] after it was operand Index of the Call In[1]
	Return              // result Index of the function with the key Text
	Exit                // operand Index of the function with the key Text, when the function returns
	Block               // no value: the nodes from here to Index may be skipped
	Loop                // no value: the nodes from here to Index may be skipped or repeated; With are its limit and its start
	Box                 // In[0] in an interface; its type has the name Key and the shape Index, or is the TypeParam With[0]
	TypeParam           // type parameter Index of the function with the key Text
	Func                // the function with the key Text; In is its receiver or, for a literal, the Exit nodes
	Store               // no value: In[0] is put into the package variable Key, or else into a channel
	Guard               // no value: With[0] is one of the constants in Text, which are separated by NUL
	Choice              // no value: the conditions With decide which of the nodes from here to Index run; Text is MapKey in a loop over a map
)

// A Form says how a Mix is made of its inputs, or how an Element is got.
type Form int

// The forms.
const (
	Blend    Form = iota // in any other way
	Record               // a struct or a map of its Part nodes
	Embedded             // the Part In[0], whose value In[1] has the promoted fields in Text; also the Index of a Field that selects an embedded struct
	List                 // a list of the inputs
	Appended             // the list In[0], followed by the other inputs
	Joined               // the lists in the inputs
	Copy                 // the last input, converted or copied
	Concat               // the texts in the inputs
	Sum                  // numbers that are added or subtracted
	Ordered              // the inputs are compared by size
	Written              // a writer after the Call With[0]

	Ranged        // by a range loop
	Received      // from a channel
	Yielded       // as the first value of an iterator
	YieldedSecond // as its second value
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

// Duration is the Key of a Const that is a time.Duration.
const Duration = "time.Duration"

// MapKey is the Text of an Element that is a key of its map.
const MapKey = "(key)"

// Failure is the Text of a Mix that compares an error with nil.
const Failure = "(failure)"

// A Node is one value. Nodes are numbered in source order, and node 0 is a Zero.
type Node struct {
	Op    Op
	Text  string
	Index int
	In    []int
	With  []int // nodes that are no ingredients; of a Call or a Func, the type arguments; of a literal, its first node; of an Element, its index
	// Key names the variable of a Global, the repository's struct of a Field or a Part, and the
	// function of a Call. It is empty for the call of a function value.
	Key   string
	Role  string // of a Call, a Field or a Part, as [Types] tells it
	Holds string // by the value's type: its field for an idempotency key, or one of the constants
	At    Place  // of a Call: that of its site
	Start Place  // of the expression or the loop, where a report may need it
	Depth int    // of a Call: the number of loops and function literals around it
	Guard int    // of a Call, a Func or a Guard: the innermost Guard that holds there
}

// A Place is a position in the file of a declaration.
type Place struct{ Line, Column int }

// Is reports whether a node is a Mix or an Element of a form.
func (n *Node) Is(form Form) bool { return (n.Op == Mix || n.Op == Element) && Form(n.Index) == form }

// Promotes reports whether an Embedded has a promoted field with a name.
func (n *Node) Promotes(name string) bool { return strings.Contains(n.Text, " "+name+" ") }

// Name returns the last word of the function that a Call names.
func (n *Node) Name() string { return n.Text[strings.LastIndexByte(n.Text, '.')+1:] }

// Fills reports whether a Call is named for writing its input into its last arguments.
func (n *Node) Fills() bool {
	name := n.Name()
	return slices.Contains([]string{"Read", "ReadFull", "ReadAtLeast", "BodyParser"}, name) ||
		slices.ContainsFunc([]string{"Scan", "StructScan", "Decode", "Unmarshal", "Bind", "ShouldBind"}, func(verb string) bool { return strings.HasPrefix(name, verb) })
}

// A Graph holds the values of a declaration and its function literals.
type Graph []Node

// Plain returns the node that another is a conversion or a later state of.
func (g Graph) Plain(node int) int {
	for {
		switch n := &g[node]; {
		case n.Op == Box, n.Op == After:
			node = n.In[0]
		case n.Is(Copy):
			node = n.In[len(n.In)-1]
		default:
			return node
		}
	}
}

// Identity returns a text that is equal for the nodes of one variable, field or element.
// It is empty for a constant.
func (g Graph) Identity(node int) string {
	node = g.Plain(node)
	switch n := &g[node]; {
	case n.Op == Zero, n.Op == Const:
		return ""
	case n.Op == Global:
		return n.Key
	case n.Op == Update:
		return g.Identity(n.In[0])
	case n.Op == Field, n.Op == Element && n.Is(Blend):
		return g.Identity(n.In[0]) + "." + n.Text
	}
	return strconv.Itoa(node)
}

// MadeOf reports whether a node, or one that it is made of within the declaration, passes a test.
func (g Graph) MadeOf(node int, test func(*Node) bool) bool {
	seen := map[int]bool{}
	var visit func(node int) bool
	visit = func(node int) bool {
		if node = g.Plain(node); seen[node] {
			return false
		}
		seen[node] = true
		return test(&g[node]) || slices.ContainsFunc(g[node].In, visit)
	}
	return visit(node)
}
