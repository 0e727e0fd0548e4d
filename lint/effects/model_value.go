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
	Kind  Kind
	Index int     `json:",omitempty"`
	Text  string  `json:",omitempty"`
	Of    string  `json:",omitempty"` // of a captured parameter, receiver or result: the key of the enclosing function
	Tx    bool    `json:",omitempty"` // the value is a transaction
	List  bool    `json:",omitempty"` // the value is a list of functions or channels, whose parts are its elements
	Type  string  `json:",omitempty"` // the type, if it is a named type of the repository
	Base  *Value  `json:",omitempty"` // of a field: the struct that holds it, if known
	Iface *Ref    `json:",omitempty"` // of a method value: the interface that has the method
	Parts []Value `json:",omitempty"` // of a variable or a text: its operands, as far as known
}
