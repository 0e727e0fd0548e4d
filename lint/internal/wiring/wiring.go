// Package wiring describes what a function does with its values, such as routers and transactions. Unlike the values of
// sites, which say where a value may come from, the description is exact or says Opaque.
package wiring

import (
	"strings"

	"github.com/evctl/evctl"
)

// An Op is what a node does.
type Op uint8

// The expressions.
const (
	Opaque   Op = iota // any other construct: its Kids go to code that is not followed
	Nil                // nil, or no value yet
	Text               // the constant Name, written out if it is no string; Names holds its type if that has a name
	Var                // the local variable Name
	Global             // the package variable Name
	Field              // the field Name of Kids[0]
	Address            // a pointer to Kids[0], through which it may change at any time
	Copy               // a copy of the struct Kids[0]
	Struct             // a literal of the repository's type Name; each of Kids is a Field with its value
	Convert            // Kids[0] as the repository's type Name
	List               // a slice of Kids
	Spread             // the elements of Kids[0], among arguments or in a List
	Func               // the declared function Name; Kids holds the receiver of a method
	Method             // the method Name of the interface Kids[0]
	Literal            // the function Name with the parameters Names and the body Kids
	Call               // a call of Kids[0] with the other Kids; Names holds the index of an argument that may be an HTTP status
	ReadKey            // binds the key of the request to the field Name of Kids[0]
	Result             // a further result of the first value of an Assign or a Return
	Verb               // the HTTP method of the request
	Error              // an error that is not nil; Kids[0] is its expression
	Operator           // the operator Name on Kids: one of Go's, Length or NotNil
	Next               // passes the request to the router's next handler
)

// The operators that are no token of Go.
const (
	Length = "len"
	NotNil = "!= nil"
)

// The statements.
const (
	Block  Op = iota + Next + 1 // Kids in order
	Jumps                       // an arm that may be left at any point
	Branch                      // Kids[1] if the condition Kids[0] holds, else Kids[2]
	Loop                        // Kids, any number of times
	Each                        // Kids[1] for each element of Kids[0], which is the variable Name
	Define                      // the new variable Name with the value Kids[0]
	Assign                      // the first half of Kids gets the values of the second half
	Return                      // leaves the function with the results Kids
	Stop                        // ends the program, its setup or the request
)

// A Shape is what the type of an expression says.
type Shape uint8

// The shapes.
const (
	Other    Shape = iota
	Router         // of a library
	Handler        // answers a request
	Reader         // any other function that takes a request
	Wrapper        // any other function with a result, such as a middleware
	Callback       // any other function
)

// A Sort is what the type of an expression says about transactions.
type Sort uint8

// The sorts.
const (
	Any     Sort = iota
	Data         // a number, a text, a truth value or an error
	Context      // context.Context
	Tx           // a library's transaction
	Pool         // a library's connection pool, where transactions have another type
	Driver       // a function or method of a database library
)

// The names of nodes.
const (
	Foreign  = "foreign" // an Opaque that is a literal of a library's struct, or an element with a key
	Go       = "go"      // a Branch whose first arm runs in a goroutine
	Deferred = "defer"   // a Branch whose first arm runs when the function returns
	Abort    = "abort"   // a Stop that skips the later handlers of a request; its function goes on
	Failed   = "failed"  // a Return or a Stop that gives an error
)

// A Node is an expression or a statement.
type Node struct {
	Op    Op
	Shape Shape
	Sort  Sort
	Name  string
	Names []string
	Pos   evctl.Position // of a call, as in its site
	Kids  []Node

	Required bool // a ReadKey fails without the key
}

// Initial returns the key of the function that yields the initial value of a package variable.
func Initial(global string) string {
	dot := strings.LastIndexByte(global, '.')
	return global[:dot+1] + "var " + global[dot+1:]
}

// Methods returns the HTTP methods that may need an idempotency key.
func Methods() []string { return []string{"POST", "PUT", "PATCH", "DELETE"} }
