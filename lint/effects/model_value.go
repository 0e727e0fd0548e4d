package effects

// A Kind is the origin of a value.
type Kind string

// The kinds of values.
const (
	Unknown Kind = ""
	Const   Kind = "const"   // the constant Text, with the placeholder sqltext.Hole for each unknown piece
	Param   Kind = "param"   // parameter Index
	Recv    Kind = "recv"    // the receiver
	Local   Kind = "local"   // a local variable, literal or element; Text identifies it, usually by its position
	Field   Kind = "field"   // Text is pkg.Type.field
	Global  Kind = "global"  // Text is pkg.name
	FuncRef Kind = "func"    // the function Text
	Result  Kind = "result"  // the result of site Index
	Context Kind = "context" // the value of a context under the key Text
)

// A Value is the abstract value of an expression: its origin, as far as one function shows it.
// In a method of shop.Service, s.topic is {Kind: Field, Text: "shop.Service.topic", Base: {Kind: Recv}}.
type Value struct {
	Kind Kind
	// Index is the number of the parameter for the kind Param, and of the call site for the kind Result.
	Index int `json:",omitempty"`
	// Text is the text of a constant, or the name of the origin. Each Kind above says which.
	Text string `json:",omitempty"`
	// Of is set if a function literal captures a parameter, receiver or result. Of is then the key of the
	// enclosing function to which that value belongs. Of is empty for a value of the current function.
	Of   string `json:",omitempty"`
	Tx   bool   `json:",omitempty"` // the value is a transaction
	List bool   `json:",omitempty"` // the value is a list of functions or channels, whose parts are its elements
	Type string `json:",omitempty"` // the name of the type, if a summarized package declares the type
	// Base is the struct from which a Field is read, if the struct is known.
	Base *Value `json:",omitempty"`
	// Iface is set for a method value of an interface, such as bus.Publish. Text is then the name and signature of
	// the method.
	Iface *Ref `json:",omitempty"`
	// Parts are the known values that this value is built from, such as the operands of a + b.
	Parts []Value `json:",omitempty"`
}
