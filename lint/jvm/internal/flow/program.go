// Package flow turns the methods of class files into routines: graphs of the calls that may
// write, publish or lead to either. Lambdas and the compilers' helper methods become part of
// the routine that uses them. It also finds the transactions in which each routine runs.
//
// A reader interprets the bytecode of one routine over abstract values. The catalogue (package frameworks) says
// what the methods of libraries do. To raise an event is to hand it to listeners in the same process, and to
// publish is to send to a broker. A loaded value comes from a database read: JPA writes the changes of a
// loaded entity at the commit, without a call. Class names are in the JVM's form, as in java/lang/String.
package flow

import (
	"context"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A Program is the routines of a project's sources, and those that they reach.
type Program struct {
	Routines  []*Routine
	Faults    []project.Fault
	Outboxes  []string        // the tables of the entities that are named for an outbox
	Called    map[string]bool // the configured methods that the code calls, as owner.name
	Payments  []Payment
	KeyedSDKs map[string]bool // the SDKs for which some code sets an idempotency key; see Payment.SDK

	*hierarchy
	routines  map[*classfile.Method]*Routine
	waiting   []*Routine            // the routines whose code is not read yet
	depth     int                   // the number of nested routines that are being read
	listeners map[string][]listener // the listeners of application events, by the class of the event
	entityOf  map[string]string     // the class of an entity, by its table
	tables    map[string]string     // the table of each entity, by the entity's simple name in lower case
	entities  map[typeInModule]bool // the cached results of isEntity
	clients   clientPackages
}

// A Routine is a method together with its lambdas and the compiler's helper methods.
type Routine struct {
	Class   *project.Class
	Name    string // as in the source
	Line    int
	Blocks  []Block // the first is the entry
	Calls   []*Call
	Callers []*Call
	TooLong bool // it exceeds a limit, and was read in part
	// AfterCommit is set for a listener that the framework calls after the commit.
	AfterCommit bool
	// Contexts maps each transaction state in which the routine may run to a call that
	// causes the state. The call is nil if the routine is an entry point.
	Contexts map[TxState]*Call

	method   *classfile.Method
	boundary boundary
	listens  bool // the routine is a listener of application events
	summary
}

// A summary holds the facts about a routine that the readers of its callers need.
type summary struct {
	complete      bool        // the routine has been read; false during recursion
	wraps         propagation // the transaction in which the routine runs its function parameters
	settles       settling    // what the routine or a callee may do about a message
	returnsLoaded bool        // the result comes from a database read
	returnsKey    *KeyState   // the key of the request options that the routine returns; may be nil
	changes       []string    // the fields of the receiver that the routine assigns
	edits         []edit      // the changes of the receiver, of the parameters, and of what they hold
	returns       origin      // the origin of the result
	passes        *origin     // the origin of a loaded value that the routine passes to a function parameter; may be nil

	// The remaining fields describe a wrapper that raises its parameter as an application event; see onlyRaisesParameter.
	raises       int  // the number of that parameter, from 1; 0 if the routine is no such wrapper
	raisingCalls int  // the number of Calls that stem from raising that parameter
	replaced     bool // some caller is read as raising the event itself, instead of calling the wrapper
}

// onlyRaisesParameter reports whether the routine is a mere wrapper, whose callers know the event's type better:
//
//	void raise(Object event) { publisher.publishEvent(event); }
func (r *Routine) onlyRaisesParameter() bool {
	return r.complete && r.raises > 0 && len(r.Calls) == r.raisingCalls
}

// A Block is a node of a routine's control-flow graph.
type Block struct {
	Call        *Call // nil where paths only meet or part
	Next, Catch []int // the indexes of the successors, by normal and by exceptional edges

	throw   *throw   // set if the block throws
	settles settling // what its call, or one without a block that follows, may do about a message
}

// A Kind says what a call does.
type Kind int

// The kinds of calls.
const (
	Invoke     Kind = iota // runs one of its targets
	Store                  // runs a statement
	Change                 // changes a loaded entity, which is a write if a transaction is open
	Publish                // hands a message to a broker
	Outbox                 // stores a message in the current transaction
	Defer                  // raises an event for its targets, which run after the commit
	Create                 // creates an event for its targets, which run after the commit
	Guess                  // raises an event of an unknown type, which its targets may receive
	MayPublish             // was not followed, and may publish
	MayWrite               // was not followed, and may write
	Cache                  // changes a cache
)

// A Call is a place where a routine may have an effect.
type Call struct {
	Kind        Kind
	In          *Routine // the routine that makes the call
	Line        int
	Label       string // Class.method
	Method      string // of a call of a client that may publish or write: the full name, as lint.sinks takes it
	Topic       string // the first constant among the arguments
	Targets     []*Routine
	Several     bool // the method has several implementations; Targets omits those that have no calls
	InLoop      bool
	Awaited     bool // the code waits until the result is there
	Swallowed   bool // the routine may catch its failure and return
	EndsInThrow bool // no normal path leads from the call to a return
	Transient   bool // the broker does not store the message of a Publish
	// Extended marks a call that only an extended entry of the catalogue, an indirect change of an entity
	// or the package of a client gives an effect. See frameworks.Method.Extended.
	Extended bool

	Verb    sqltext.Verb // of Store and Change
	Table   string
	Clauses string // the statement from SET or WHERE on

	scope   *scope   // the innermost transaction scope around the call; nil for the routine's own transaction
	clauses []clause // the catch clauses around the call, the innermost first
	self    bool     // the receiver is this
	fails   int      // the index of the block that throws if the call fails: its own, or the one that awaits its result
}

// maxDepth bounds the calls that are read for the sake of a caller. Deeper ones are read later.
const maxDepth = 100

// Read reads the methods of the classes that have a source.
func Read(ctx context.Context, classes []*project.Class, catalog *frameworks.Catalog) (*Program, error) {
	p := &Program{hierarchy: newHierarchy(classes, catalog), routines: map[*classfile.Method]*Routine{}, Called: map[string]bool{}}
	p.entities, p.clients = map[typeInModule]bool{}, newClientPackages()
	p.KeyedSDKs = map[string]bool{}
	p.indexEntities(classes)
	p.indexListeners(classes)
	for _, class := range classes {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		for _, m := range class.Methods {
			if class.Source != nil && !class.Local && m.HasCode() && !isHelper(m) {
				p.routine(method{m, class})
			}
		}
		for ; len(p.waiting) > 0; p.waiting = p.waiting[1:] {
			p.read(p.waiting[0])
		}
	}
	p.findCallers()
	p.findContexts()
	return p, nil
}

// findCallers sets the Callers of each routine. A wrapper that all its callers have replaced loses its calls,
// because the callers already raise its event, with a more exact type. See onlyRaisesParameter.
func (p *Program) findCallers() {
	called := map[*Routine]bool{}
	for _, r := range p.Routines {
		for _, c := range r.Calls {
			for _, target := range c.Targets {
				called[target] = true
			}
		}
	}
	for _, r := range p.Routines {
		if r.replaced && !called[r] {
			r.Calls, r.Blocks = nil, nil
		}
		for _, c := range r.Calls {
			for _, target := range c.Targets {
				target.Callers = append(target.Callers, c)
			}
		}
	}
}

// routine returns the routine of a method, and reads it if it is new.
func (p *Program) routine(m method) *Routine {
	if r := p.routines[m.Method]; r != nil {
		return r
	}
	r := &Routine{Class: m.class, Name: methodName(m.Name), method: m.Method, boundary: p.boundaryOf(m), Contexts: map[TxState]*Call{}}
	p.routines[m.Method] = r
	p.Routines = append(p.Routines, r)
	if p.depth < maxDepth {
		p.read(r)
	} else {
		p.waiting = append(p.waiting, r)
	}
	return r
}

func (p *Program) read(r *Routine) {
	p.depth++
	newReader(p, r).readMethod()
	p.depth--
	r.complete = true
}
