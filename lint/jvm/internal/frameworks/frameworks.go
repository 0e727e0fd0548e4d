// Package frameworks is the catalogue of JVM libraries: what their methods do, and what
// their types and annotations mean. The libraries themselves are never read.
//
// The files in data have these lines:
//
//	artifact GROUP:NAME:VERSION   a jar against which make test-jvm-catalog checks the entries
//	extended                      marks the methods in the rest of the file; see Method.Extended
//	package NAME                  the package of the names that follow
//	annotation ROLE NAME…         annotations with a role
//	type NAME…                    the types that the indented lines describe, with their subtypes
//		is ROLE
//		EFFECT METHOD…            a method's name may end with *; the first line that fits counts
package frameworks

import (
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

//go:embed data
var data embed.FS

// An Effect is what a call does.
type Effect string

// The effects.
const (
	None         Effect = "none"          // nothing that the rules need
	Publish      Effect = "publish"       // returns when the broker has the message
	PublishAsync Effect = "publish-async" // returns before the broker has the message
	Broadcast    Effect = "broadcast"     // publishes a message that the broker does not store
	MayPublish   Effect = "may-publish"   // publishes or not, depending on its arguments or on other programs
	MayWrite     Effect = "may-write"     // writes or not, depending on its arguments
	Cache        Effect = "cache"         // changes a cache
	Outbox       Effect = "outbox"        // stores a message in the current transaction
	Save         Effect = "save"          // inserts or updates
	Insert       Effect = "insert"
	Update       Effect = "update"
	Delete       Effect = "delete"
	Read         Effect = "read"
	Execute      Effect = "execute" // runs a statement, which is a write unless its text says otherwise
	Query        Effect = "query"   // runs a statement, which is a read unless its text says otherwise
	Begin        Effect = "begin"
	End          Effect = "end"          // commits or rolls back
	RunTx        Effect = "run-tx"       // runs its function in the current transaction, or a new one
	WrapTx       Effect = "wrap-tx"      // puts the reactive pipeline of the calling method into a transaction
	RunApart     Effect = "run-apart"    // runs its function outside of the current transaction
	Register     Effect = "register"     // keeps its function, which runs at another time
	AfterCommit  Effect = "after-commit" // the method is a callback that runs after the commit
	OnFailure    Effect = "on-failure"   // runs its function, or is called, if something has failed
	Raise        Effect = "raise"        // calls the listeners of an application event
	Await        Effect = "await"        // waits for its receiver
	Ack          Effect = "ack"          // acknowledges one message, and no earlier one
	Reject       Effect = "reject"       // has a message delivered again, or passes a failure on
	FillFirst    Effect = "fill-first"   // assigns the fields of its first argument
	FillSecond   Effect = "fill-second"  // assigns the fields of its second argument
	Pay          Effect = "pay"          // moves money, again with each repeat that has no idempotency key
	SetKey       Effect = "set-key"      // puts an idempotency key into the options of a request
	NewOptions   Effect = "new-options"  // creates the options of a request, without a key
)

// A Role is the meaning of a type or an annotation.
type Role string

// The roles.
const (
	Transactional  Role = "transactional"
	InTransaction  Role = "in-transaction" // the framework calls the methods in a transaction
	Async          Role = "async"
	Listener       Role = "listener"
	TxListener     Role = "tx-listener"     // runs after the commit, unless its phase says otherwise
	ModuleListener Role = "module-listener" // runs after the commit, in a transaction of its own
	Consumer       Role = "consumer"        // receives the messages of a broker
	WriteFailure   Role = "write-failure"   // an exception that an outage of the database causes
	Lifecycle      Role = "lifecycle"       // runs when its entity is written
	Externalized   Role = "externalized"    // an event that Spring Modulith sends to a broker
	OutboxEvent    Role = "outbox-event"    // an event that is stored in an outbox when it is raised
	Publisher      Role = "publisher"       // each abstract method publishes
	SendsResult    Role = "sends-result"
	Reply          Role = "reply" // the result goes to a client, and not to a broker
	Bean           Role = "bean"  // Spring Cloud Stream sends the results of the function that the method returns
	Entity         Role = "entity"
	Table          Role = "table"
	Repository     Role = "repository"      // its abstract methods do what their names or statements say
	Statement      Role = "statement"       // holds the SQL of a repository's method
	Modifying      Role = "modifying"       // marks a repository's method as a write
	Client         Role = "client"          // the framework implements it, and it neither writes nor publishes
	RequestOptions Role = "request-options" // carries the idempotency key of a payment
)

// A Type is what the catalogue says about a class, an interface or an annotation.
type Type struct {
	Roles   []Role
	Methods []Method
}

// A Method gives an effect to the methods that fit a pattern.
type Method struct {
	Pattern  string
	Effect   Effect
	Declared bool // the entry comes from the configuration, and not from the data files
	Extended bool // a finding that needs the entry is at most a warning, unless lint.jvm.strict is set
}

// Fits reports whether a name fits the pattern.
func (m Method) Fits(name string) bool {
	prefix, isPrefix := strings.CutSuffix(m.Pattern, "*")
	return name == prefix || isPrefix && strings.HasPrefix(name, prefix)
}

// A Catalog holds types by their names in the JVM's form.
type Catalog struct {
	Types     map[string]*Type
	Artifacts []string
}

// Effect returns the effect that the catalogue lists for a method of a type, or "". It does not search supertypes.
func (c *Catalog) Effect(typ, method string) Effect { return c.method(typ, method).Effect }

// IsExtended reports whether the entry that gives a method of a type its effect is marked as extended.
func (c *Catalog) IsExtended(typ, method string) bool { return c.method(typ, method).Extended }

// method returns the first entry of a type that fits a name, or the zero Method.
func (c *Catalog) method(typ, name string) Method {
	if t := c.Types[typ]; t != nil {
		for _, m := range t.Methods {
			if m.Fits(name) {
				return m
			}
		}
	}
	return Method{}
}

// Has reports whether a type or an annotation has a role.
func (c *Catalog) Has(typ string, role Role) bool {
	return c.Types[typ] != nil && slices.Contains(c.Types[typ].Roles, role)
}

// Declare gives a method an effect, which precedes those that the catalogue has for it.
func (c *Catalog) Declare(typ, method string, effect Effect) {
	t := c.entry(typ)
	t.Methods = slices.Insert(t.Methods, 0, Method{Pattern: method, Effect: effect, Declared: true})
}

// IsDeclared reports whether Declare has described a method, so that its body does not count.
func (c *Catalog) IsDeclared(typ, method string) bool {
	return c.Types[typ] != nil && slices.ContainsFunc(c.Types[typ].Methods, func(m Method) bool { return m.Declared && m.Fits(method) })
}

func (c *Catalog) entry(name string) *Type {
	if c.Types[name] == nil {
		c.Types[name] = &Type{}
	}
	return c.Types[name]
}

// Load returns a new copy of the catalogue.
func Load() (*Catalog, error) {
	c := &Catalog{Types: map[string]*Type{}}
	files, _ := fs.Glob(data, "data/*.txt") // the pattern is valid
	for _, file := range files {
		text, err := data.ReadFile(file)
		if err != nil {
			return nil, err
		}
		p := parser{Catalog: c}
		for i, line := range strings.Split(string(text), "\n") {
			if err := p.line(line); err != nil {
				return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
			}
		}
	}
	return c, nil
}
