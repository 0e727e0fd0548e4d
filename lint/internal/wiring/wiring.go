// Package wiring defines a simplified syntax tree for the body of a function. The tree keeps what
// the function does with its values, such as routers and transactions, and can be stored without
// Go's types. Package effects builds the tree, and packages cover and transaction interpret the tree.
//
// A construct that the tree cannot express becomes an [Opaque] node. Its operands escape: an interpreter
// must assume that unknown code uses them. The comment of package effects has an example of a tree.
package wiring

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/naming"
)

// A Node is an expression or a statement. The comment of each [Op] says how the other fields are used.
// Accessors such as [Node.Callee] name the children.
type Node struct {
	Op    Op
	Shape Shape // the role of an expression in HTTP routing
	Sort  Sort  // the role of an expression in database transactions
	Name  string
	Names []string
	Pos   evctl.Position // of a Call: the position of its call site
	Kids  []Node         // the child nodes: operands or statements

	Required bool // only in a ReadKey: the call fails if the request has no idempotency key
}

// An Op is the kind of a node.
type Op uint8

// The expressions.
const (
	Opaque   Op = iota // any other construct; the values of Kids escape
	Nil                // nil, or the zero value of a type that is no struct
	Text               // a constant with the text Name; Names holds the constant's type, if the repository declares that type
	Var                // the local variable Name
	Global             // the package variable Name
	Field              // Kids[0].Name
	Address            // &Kids[0], through which Kids[0] may change at any time
	Copy               // a copy of the struct Kids[0]
	Struct             // a literal of the repository's type Name; each of Kids is a Field whose only kid is the value
	Convert            // Kids[0], converted to the repository's type Name
	List               // a slice with the elements Kids
	Spread             // Kids[0]..., among arguments or in a List
	Func               // the declared function Name; Kids holds the receiver of a method
	Method             // the method Name of the interface value Kids[0]
	Literal            // the function with the key Name, the parameters Names and the body Kids
	Call               // Kids[0](Kids[1:]); Names holds the index of an argument that may be an HTTP status
	ReadKey            // a call that copies the request's idempotency key into the field Name of Kids[0]
	Result             // in an Assign or a Return, a further result of the call before it, such as err in a, err := f()
	Verb               // the HTTP method of the request
	Error              // an error that is not nil; Kids[0] is the expression
	Operator           // the operator Name, applied to Kids; Name is a token of Go, Length or NotNil
	Next               // c.Next(), which passes the request to the router's next handler
)

// The names of an Operator that are no token of Go.
const (
	Length = "len"
	NotNil = "!= nil"
)

// The statements.
const (
	Block  Op = iota + Next + 1 // Kids, in order
	Jumps                       // like Block, but a jump may leave Kids at any point
	Branch                      // if Kids[0] { Kids[1] } else { Kids[2] }
	Loop                        // Kids, any number of times
	Each                        // for _, Name := range Kids[0] { Kids[1] }
	Define                      // Name := Kids[0]
	Assign                      // assigns the second half of Kids to the first half
	Return                      // return Kids
	Stop                        // ends the program, the program's setup, or the request
)

// Values of Node.Name that mark a variant of an Op.
const (
	Foreign  = "foreign" // an Opaque that is a literal of a library's struct, or a keyed element of a literal
	Go       = "go"      // a Branch whose first arm runs in a goroutine
	Deferred = "defer"   // a Branch whose first arm runs when the function returns
	Abort    = "abort"   // a Stop that skips the later handlers of a request, while the function continues
	Failed   = "failed"  // a Return or a Stop that returns an error
)

// Variadic is the suffix of a variadic parameter in the Names of a Literal.
const Variadic = "..."

// A Shape classifies the type of an expression by its role in HTTP routing.
type Shape uint8

// The shapes.
const (
	Other    Shape = iota // no role
	Router                // a library's router or group
	Handler               // a function or a value that answers a request
	Reader                // any other function that takes a request
	Wrapper               // any other function with a result, such as a middleware
	Callback              // any other function
)

// A Sort classifies the type of an expression by its role in database transactions.
type Sort uint8

// The sorts.
const (
	Any     Sort = iota // no known role
	Data                // a number, a string, a bool or an error
	Context             // context.Context
	Tx                  // a library's transaction
	Pool                // a library's connection pool, if the library has another type for transactions
	Driver              // a function or method of a database library
)

// Initial returns the key of the function that returns the initial value of a package variable.
// The variable is named as in a Global: "a/b.client".
func Initial(global string) string {
	dot := strings.LastIndexByte(global, '.')
	return naming.Initializer(global[:max(dot, 0)], global[dot+1:])
}

// Methods returns the HTTP methods that may need an idempotency key.
func Methods() []string { return []string{"POST", "PUT", "PATCH", "DELETE"} }
