package effects

import "github.com/evctl/evctl"

// A Package is the summary of one package.
type Package struct {
	Path       string
	Dir        string
	Dependency bool         `json:",omitempty"` // the package is outside the repository
	Funcs      []*Func      // declarations, their literals, and stubs of catalogued library functions
	Types      []*Type      // concrete named types of the package, and library types that it converts to interfaces
	Interfaces []*Interface // the interfaces that the package declares or calls
	Flows      []Flow       // assignments to interfaces, fields and named function types
	Named      []Named      // the functions of the configuration that the package declares or imports
	Skipped    []string     // the keys of functions that are too large for a complete summary
	Directives []Directive  `json:",omitempty"`
	Outboxes   []string     `json:",omitempty"` // tables that the reader of JVM code (lint/jvm) knows to be outboxes, whatever their names
	// Payloads holds the encoded descriptions of the types that become events. Fields holds the encoded positions
	// of their fields. The vet tool checks no schemas, so the JSON form omits both.
	Payloads, Fields []byte `json:"-"`
}

// A Func is the summary of one function or function literal.
type Func struct {
	// Key is the full name of the generic origin, as go/types writes it. A literal has
	// the key of its declaration with the suffix $1, $2 …
	Key  string
	Name string // the name in messages: Task.Create
	// Outer is the key of the function that encloses a function literal. Outer is empty for a declaration.
	Outer   string
	Pos     evctl.Position
	Generic int // the number of type parameters, including the receiver's
	// Library means that the summary is a stub for a library function. A stub has one site, which holds the
	// effects that the catalogue lists for the function.
	Library    bool
	Generated  bool        // the code is generated or in a dependency, so findings go to its callers
	Dependency bool        `json:",omitempty"` // the code is in a dependency
	Params     []Parameter // without the receiver
	Recv       string      // the receiver's type, without pointer and type arguments
	// Body is the control flow of the function. Its steps refer to Sites by index.
	Body []Step
	// Blocks is the control flow of a method that lint/jvm reads from bytecode. Such a method has no Body.
	Blocks []Block `json:",omitempty"`
	// Sites are the calls and the other operations that rules look at.
	Sites     []Site
	Directive []string // the //evctl: directives of the declaration, such as publish
	Returns   []Value  `json:",omitempty"` // the possible values of the first result

	// Request says what the function does with an HTTP request.
	Request RequestUse `json:",omitzero"`
	// Wiring is the encoded, simplified syntax tree (package wiring). A function literal has no tree of its own.
	Wiring []byte `json:",omitempty"`
	// Routes means that the function may matter to HTTP routing: the function uses a router, a handler or a
	// request, or has a signature like func(method string) bool.
	Routes bool `json:",omitempty"`
	// Lineage is the encoded def-use graph (package lineage). A function literal has no graph of its own.
	Lineage []byte `json:",omitempty"`
}

// A RequestUse lists the uses of an HTTP request that the sites of a function do not show.
// In its fields, "key" means the request's idempotency key.
type RequestUse struct {
	Takes      bool // a parameter is a request
	Delegates  bool // the request goes to a handler that is a parameter, the receiver, or the router's next handler
	Escapes    bool // the request or its headers go to code that is not analysed
	KeyLibrary bool // the function uses a library that is named for idempotency keys
	IndexesKey bool // the headers are indexed by a name that may be the key's
	BindsKey   bool // the headers are bound to a struct with a field for the key

	Gets, Sets []string `json:",omitempty"` // the names of the values that are read from and stored in the router's context
}

// A Parameter is one parameter of a function.
type Parameter struct {
	Name string
	Type string
	Tx   bool // the parameter is a transaction, by its type or by a name such as tx
}
