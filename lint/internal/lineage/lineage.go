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

// A Node is one value, or a record of control flow. The comment of each [Op] says what the inputs are.
// The Op also decides what the other fields mean. A blank cell is an unused field:
//
//	Op         Text               Index       With               Key               Holds
//	Zero
//	Unknown    description
//	Const      value                                             Duration, or ""
//	Global     description                                       package variable  room
//	Param      function key       operand                                          room
//	Mix        see below          Form        Written: the Call
//	Either
//	Default                                                                        room
//	Field      name               Embedded                       own struct        room
//	Element    index or variable  Form        index                                room
//	Part       name               Embedded                       own struct        alias
//	Update
//	Call       function name      Class       type arguments     callee
//	Result                        result                                           room
//	After                         operand                                          room
//	Return     function key       result
//	Exit       function key       operand
//	Block                         end
//	Loop       "<" or "<="        end         see below
//	Box                           shape       TypeParam          dynamic type
//	TypeParam  function key       position
//	Func       function key                   see below
//	Store                                                        package variable
//	Guard      constants                      tested value
//	Choice     MapKey, or ""      end         conditions
//
// A cell that does not apply to a node is empty too: the Call of a function value has no callee, and only
// an embedded field has the Index [Embedded]. The other terms are:
//
//   - end: the first node after a range, so the range excludes Index.
//   - own struct: the struct of the field, if the repository declares it.
//   - room: where the value's type has room for an idempotency key. It is the name of the type's field
//     for the key, [Scalar] ("-"), [Context] ("@"), [Carrier] ("*"), or else empty.
//   - alias: a second name of a struct's field. It is the name in JSON, or "Order.ID" for the field ID of Order.
//   - The Text of a Mix is [Failure] for a test of an error, or the promoted fields for the form Embedded.
//   - The With of a Func holds its type arguments, or the first node of a function literal.
//   - The With of a Loop holds the limit and the start of its counter, or only the limit n of `for range n`.
type Node struct {
	Op    Op
	Text  string
	Index int
	In    []int // the inputs

	With  []int  // related nodes that are no inputs
	Key   string // the declaration that the node refers to
	Holds string

	Quantity Quantity // by the type of an expression that has this value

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
	Either              // one of the inputs: x after `if c { x = a } else { x = b }`
	Default             // like Either, but an empty input may have been replaced by another: x after `if x == "" { x = … }`, cmp.Or, a loop or several returns
	Field               // the field or map entry Text of In[0]
	Element             // an element of In[0], obtained in the Form Index; Text is the element's index or variable
	Part                // the value In[0] as a field, map entry or header; the name is Text, or else the value In[1]
	Update              // In[0] after the Part In[1] is assigned
	Call                // a call of the function Text, of the Class Index; In[0] is the receiver or the called value
	Result              // result Index of the Call In[0]
	After               // In[0] after the Call In[1], which got In[0] as operand Index and may have changed it
	Return              // result Index of the function with the key Text
	Exit                // operand Index of the function with the key Text, when the function returns
	Block               // no value: the nodes from here to Index-1 may be skipped
	Loop                // no value: the nodes from here to Index-1 may be skipped or repeated; With holds the counter's limit and start, and Text is "<" or "<="
	Box                 // In[0] in an interface; the dynamic type has the name Key and the shape Index, or is the TypeParam With[0]
	TypeParam           // type parameter Index of the function with the key Text
	Func                // the function with the key Text; In holds the receiver or, for a literal, the Exit nodes
	Store               // no value: In[0] is assigned to the package variable Key, or else is sent on a channel
	Guard               // no value: the path condition that With[0] is one of the constants in [Node.Values]
	Choice              // no value: the conditions With decide which nodes from here to Index-1 run; Text is MapKey in a loop over a map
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
	Opaque   Class = iota // depends on state that is not followed: os.Getenv(name), client.Get(ctx, key)
	Computed              // probably follows from the operands, as far as the signature shows: slug.Make(title)
	Pure                  // follows from the operands: strings.ToLower(s), id.String()
	Random                // differs in each call or process: rand.Int()
	Clock                 // depends on the current time: time.Now()
)

// A Quantity says whether a value is a number or a time.
type Quantity int

// The quantities.
const (
	NoQuantity Quantity = iota // any other value, and a time.Duration, which is usually a timeout
	Number                     // of a basic type, or of a package for decimals or money
	Time                       // a time.Time
)

// Values of Node.Holds other than the name of a field. They are punctuation, so that no field has such a name.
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
