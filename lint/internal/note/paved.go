package note

import "strings"

// LibraryModule is the module of pavedroad, evctl's library of idempotency middleware, outbox and inbox.
// LibraryPackage is its root package.
const (
	LibraryModule  = "github.com/evctl/evctl"
	LibraryPackage = LibraryModule + "/pavedroad"
)

// EnvelopePackage declares the envelope of an event.
const EnvelopePackage = LibraryModule + "/envelope"

// Notes by which the catalogue describes the functions and options of pavedroad, whose
// bodies lint does not analyse. Each constant is the name of a note, and its comment describes the note's text.
const (
	Role    = "paved"   // the job of the function or the field: RoleNew, RoleField and so on
	Part    = "part"    // the component that a constructor makes or a Run method runs: idempotency, relay, pruner or inbox
	Option  = "option"  // of a constructor and a field: the name of the option that rules check, such as TTL
	Default = "default" // of a constructor: the duration that applies if that option is unset, such as 72h
	Rows    = "rows"    // the table that the call writes, such as outbox

	Deprecated = "deprecated" // flag: the method is deprecated, as Middleware.Wrap is
)

// Notes of a call that runs a function literal as an idempotency step. A resumed request skips a finished
// step, so a variable outside the literal may then hold another value. The text of each note is the name
// of such a variable, which is read after the step.
const (
	WritesOuter = "writes-outer" // the step's function writes the variable
	FreshOuter  = "fresh-outer"  // the variable holds a random id from before the step
	LendsOuter  = "lends-outer"  // the step's function passes on the variable's address
)

// The values of the note Role. Each comment says what the function or the field does.
// The options and the callback are the arguments that the catalogue marks as value and func.
const (
	RoleNew       = "new"       // makes a component from the options; the component has a loop, and runs the callback in a transaction
	RoleField     = "field"     // is an option
	RoleRun       = "run"       // runs the receiver's loop
	RoleWrap      = "wrap"      // puts the callback under the middleware
	RoleTx        = "tx"        // begins or commits the middleware's transaction, or runs the callback as a step
	RolePoint     = "point"     // returns the last recovery point
	RoleInsert    = "insert"    // validates an event and inserts it into the outbox
	RoleHandle    = "handle"    // deduplicates a message
	RoleConsume   = "consume"   // calls the callback with each message and commits its offset afterwards
	RoleMigrate   = "migrate"   // creates the tables of some components, as in Migrate(ctx, db, components...)
	RoleMetrics   = "metrics"   // exposes the standard's four metrics; with the note Part, only if an argument is that component's middleware
	RoleTransport = "transport" // gives each request a key and retries it
)

// IsWrap reports whether a function is a method of the middleware that has RoleWrap.
func IsWrap(name string) bool {
	wraps := strings.HasSuffix(name, ").Wrap") || strings.HasSuffix(name, ").Handle")
	return wraps && strings.Contains(name, LibraryPackage+"/idempotency.")
}
