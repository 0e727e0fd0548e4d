package judge

import (
	"path"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/effects"
)

// Code is what a front end has read.
type Code struct {
	Routines   []*Routine // in the same order in every run
	Outboxes   []string   // the tables that are outboxes, whatever their names
	Directives []effects.Directive
	// NoTransactions says that the front end does not follow transactions. Order and distance then tell which writes belong to a publish.
	NoTransactions bool
}

// A Routine is a function together with its callbacks.
type Routine struct {
	Owner      string // the module or class, with slashes: shop/views or shop/views/Checkout
	Name       string
	Class      string // the class of a method, whose name may suggest an outbox
	Pos        evctl.Position
	Blocks     []Block // the first is the entry
	Dependency bool    // the routine is followed, but not reported on
	Keep       bool    // the routine counts among the targets of a call even if it has no effect
}

// Subject names a routine in findings: shop.views.Checkout.place.
func (r *Routine) Subject() string { return strings.ReplaceAll(r.Owner, "/", ".") + "." + r.Name }

// Display names a routine in messages: Checkout.place.
func (r *Routine) Display() string { return path.Base(r.Owner) + "." + r.Name }

// Callees yields the targets of each call that is followed.
func (r *Routine) Callees(yield func(*Routine) bool) {
	for _, b := range r.Blocks {
		if b.Call == nil || b.Call.Kind != Invoke {
			continue
		}
		for _, target := range b.Call.Targets {
			if !yield(target) {
				return
			}
		}
	}
}

// A Block is a node of a routine's control-flow graph. Only a loop leads to an earlier block.
type Block struct {
	Call        *Call // nil where paths only meet or part
	Next, Catch []int // the indexes of the successors, by normal and by exceptional edges
}

// A Kind says what a call does.
type Kind int

// The kinds of calls.
const (
	Invoke     Kind = iota // runs one of its targets
	Store                  // runs a statement, which is a write unless its verb is Select
	Publish                // hands a message to a broker
	Outbox                 // stores a message in the current transaction
	MayPublish             // was not followed, and may publish
	MayWrite               // was not followed, and may write
	Cache                  // changes a cache
	Marker                 // has no effect, but a front end's own rule needs its site
)

// A Call is a place where a routine may have an effect.
type Call struct {
	Kind    Kind
	Pos     evctl.Position
	Label   string     // the callee's short name, as in Producer.produce; part of a finding's fingerprint
	Topic   string     // the constant topic of a Publish; part of the fingerprint
	Match   string     // of MayPublish and MayWrite: the callee's full name, as lint.sinks takes it
	Targets []*Routine // of Invoke, and the function of a job
	Several bool       // the callee has several implementations, even if Targets has only one

	InLoop      bool
	AfterCommit bool // the call is in a callback that runs after the commit
	Swallowed   bool // the routine may catch the call's failure and return
	EndsInThrow bool // no normal path leads from the call to a return
	Transient   bool // the broker does not store the message of a Publish
	Job         bool // the Publish queues a job for the service's own workers

	Verb    sqltext.Verb // of Store
	Table   string       // in lower case; empty if it is unknown
	Clauses string       // the statement from SET or WHERE on

	Extended bool // release 0.6 did not know this store; see codefacts.Extended
}
