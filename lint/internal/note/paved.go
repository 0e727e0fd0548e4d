package note

import "strings"

// LibraryModule is the module of pavedroad, and LibraryPackage its root package.
const (
	LibraryModule  = "github.com/evctl/evctl"
	LibraryPackage = LibraryModule + "/pavedroad"
)

// EnvelopePackage declares the envelope of an event.
const EnvelopePackage = LibraryModule + "/envelope"

// Notes by which the catalogue describes the functions and options of pavedroad, whose
// bodies lint does not analyse.
const (
	Role    = "paved"   // one of the roles below
	Part    = "part"    // what a constructor makes and Run runs: idempotency, relay, pruner or inbox
	Option  = "option"  // of a constructor and a field: the option that the RFC rules read
	Default = "default" // of a constructor: the zero value of that option, as a duration
	Rows    = "rows"    // the table that the part keeps

	Deprecated = "deprecated" // flag: the method is Wrap
)

// Notes of a Step or Call. Each names an outer variable that is read after the step.
const (
	WritesOuter = "writes-outer" // the step's function writes the variable
	FreshOuter  = "fresh-outer"  // the variable holds a random id from before the step
	LendsOuter  = "lends-outer"  // the step's function passes on the variable's address
)

// The roles.
const (
	RoleNew       = "new"       // makes a value with a loop to run; argument value holds the options, argument func runs in a transaction
	RoleField     = "field"     // is an option
	RoleRun       = "run"       // runs the receiver's loop
	RoleWrap      = "wrap"      // puts argument func under the middleware
	RoleTx        = "tx"        // begins or commits the middleware's transaction, or runs argument func as a step
	RolePoint     = "point"     // returns the last recovery point
	RoleInsert    = "insert"    // validates an event and inserts it into the outbox
	RoleHandle    = "handle"    // deduplicates a message
	RoleConsume   = "consume"   // calls argument func with each message and commits its offset afterwards
	RoleMigrate   = "migrate"   // creates the tables of the parts that follow the database among its arguments
	RoleMetrics   = "metrics"   // exposes the standard's four metrics; with a part, only if that is among its arguments
	RoleTransport = "transport" // gives each request a key and retries it
)

// IsWrap reports whether a function is a method of the middleware that has RoleWrap.
func IsWrap(name string) bool {
	wraps := strings.HasSuffix(name, ").Wrap") || strings.HasSuffix(name, ").Handle")
	return wraps && strings.Contains(name, LibraryPackage+"/idempotency.")
}
