// Package lineage builds the def-use graph of a declaration: each node is a value, and the
// node's inputs are the values from which that value is computed. Call [Source.Build].
//
// The graph resembles static single assignment form. A variable has no node of its own,
// and a join of branches adds an [Either] node. Further nodes record the control flow.
//
// # Terms
//
//   - The operands of a function or a call are the receiver, as operand 0, and then the parameters or arguments.
//   - A [Mix] is a value that is computed from all its inputs, such as a + b or a composite literal.
//   - A [Part] is a named member of a value: a field, a map entry or a header. The statement x.f = v
//     gives x the new node Update(x, Part "f" (v)).
//   - A key carrier ([Carrier]) is a type that can bring an idempotency key to a library, such as
//     http.Header or stripe.Params.
//   - Own code is analysed, and the stored result is its summary. A library is not analysed, so its calls are modelled by name and by the catalogue.
//   - A role is the meaning of a call or a field for events, such as "encodes JSON" (package gotype).
//
// Package effects stores the graph in a function's summary, and package trace follows
// the graph across calls. The comment of package effects has an example.
package lineage

// A Graph holds the nodes of a declaration and of its function literals, in source order.
// A node is identified by its index. Node 0 is a [Zero].
type Graph []Node

// A Node is one value, or a record of control flow. The comment of each [Op] says how Text, Index and In are used.
type Node struct {
	Op    Op
	Text  string // a name, a constant or a description, depending on Op
	Index int    // a position, a Form, a Class or the end of a range of nodes, depending on Op
	In    []int  // the inputs

	// With holds related nodes that are no inputs: the type arguments of a Call or a Func,
	// the first node of a function literal, or the index of an Element. The comments of Loop,
	// Box, Guard, Choice and Written give the other uses.
	With []int
	// Key names the declaration that a node refers to:
	//   - for a Global or a Store, the package variable;
	//   - for a Field or a Part, the struct, if the repository declares it;
	//   - for a Call, the callee, or nothing if a function value is called;
	//   - for a Box, the dynamic type;
	//   - for a Const, its type if that is [Duration].
	Key string
	// Holds tells the search for idempotency keys where the value's type has room for a key. It is [Scalar],
	// [Context], [Carrier], the name of the type's field for the key, or else empty.
	//
	// In a Part for a struct's field, Holds is instead a second name of the field: the name in JSON, or
	// "Order.ID" for the field ID of the struct Order.
	Holds string

	Role  string // of a Call, a Field or a Part: the role that [Types] gives
	At    Place  // of a Call: the position of its call site
	Start Place  // the start of the expression or the loop, if a report may need that position
	Depth int    // of a Call: the number of enclosing loops and function literals
	Guard int    // of a Call, a Func or a Guard: the innermost Guard that holds there, or 0
}

// A Place is a position in the file of a declaration.
type Place struct{ Line, Column int }

// An Op says how a node's value follows from its inputs.
type Op int

// The operations. The comment of a node without a value starts with "no value".
const (
	Zero      Op = iota // a zero value
	Unknown             // a value that is not followed; Text describes the value
	Const               // the constant Text
	Global              // a value that many requests share, such as a package variable; Text describes the value
	Param               // operand Index of the function with the key Text
	Mix                 // a combination of all inputs, in the Form Index
	Either              // one of the inputs
	Default             // one of the inputs, where an empty input may have been replaced: after `if x == "" { x = … }`, a loop or several returns
	Field               // the field or map entry Text of In[0]
	Element             // an element of In[0], obtained in the Form Index; Text is the element's index or variable
	Part                // the value In[0] as a field, map entry or header; the name is Text, or else the value In[1]
	Update              // In[0] after the Part In[1] is assigned
	Call                // a call of the function Text, of the Class Index; In[0] is the receiver or the called value
	Result              // result Index of the Call In[0]
	After               // In[0] after the Call In[1], which got In[0] as operand Index and may have changed it
	Return              // result Index of the function with the key Text
	Exit                // operand Index of the function with the key Text, when the function returns
	Block               // no value: the nodes from here to Index may be skipped
	Loop                // no value: the nodes from here to Index may be skipped or repeated; With holds the counter's limit and start, and Text is "<" or "<="
	Box                 // In[0] in an interface; the dynamic type has the name Key and the shape Index, or is the TypeParam With[0]
	TypeParam           // type parameter Index of the function with the key Text
	Func                // the function with the key Text; In holds the receiver or, for a literal, the Exit nodes
	Store               // no value: In[0] is assigned to the package variable Key, or else is sent on a channel
	Guard               // no value: the path condition that With[0] is one of the constants in [Node.Values]
	Choice              // no value: the conditions With decide which nodes from here to Index run; Text is MapKey in a loop over a map
)

// A Form says how a Mix combines its inputs, or how an Element is obtained.
type Form int

// The forms of a Mix, and then those of an Element.
const (
	Blend    Form = iota // none of the forms below, such as a * b; for an Element, list[i]
	Record               // a struct or a map, whose inputs are Part nodes
	Embedded             // an embedded field: In[0] is its Part, and In[1] its value; a Field that selects such a field has this Index too
	List                 // a list of the inputs: []T{a, b}
	Appended             // the list In[0], followed by the other inputs: append(list, a, b)
	Joined               // the concatenation of lists: append(list, more...)
	Copy                 // the last input, converted or copied: T(x), copy(dst, x)
	Concat               // the concatenation of strings
	Sum                  // a sum or difference of numbers
	Ordered              // a comparison by size, or min or max
	Written              // a writer, such as a hash, after the Call With[0], whose inputs it shares: h after h.Write(data)

	Ranged        // by a range loop
	Received      // from a channel
	Yielded       // as the first value of an iterator
	YieldedSecond // as the second value of an iterator
)

// A Class describes the result of a library's function that the catalogue does not describe.
type Class int

// The classes.
const (
	Opaque   Class = iota // depends on state that is not followed
	Computed              // follows from the operands, as far as the signature shows
	Pure                  // follows from the operands
	Random                // differs in each call or process
	Clock                 // depends on the current time
)

// Values of Node.Holds other than the name of a field.
const (
	Scalar  = "-" // a string or number
	Context = "@" // a context.Context
	Carrier = "*" // a library's type that can hold an idempotency key, such as http.Header
)

// Markers in Node.Key and Node.Text.
const (
	Duration = "time.Duration" // the Key of a Const of that type
	MapKey   = "(key)"         // the Text of an Element that is a key of its map
	Failure  = "(failure)"     // the Text of a Mix that compares an error with nil
)
