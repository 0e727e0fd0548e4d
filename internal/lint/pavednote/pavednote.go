// Package pavednote names the notes by which the catalogue describes the functions
// and options of pavedroad, whose bodies lint does not analyse.
package pavednote

// Module is the module of the library, and Package its root package.
const (
	Module  = "github.com/evctl/evctl"
	Package = Module + "/pavedroad"
)

// Keys of a site's notes.
const (
	Role    = "paved"   // one of the roles below
	Part    = "part"    // what a constructor makes and Run runs: idempotency, relay, pruner or inbox
	Option  = "option"  // of a constructor and a field: the option that the RFC rules read
	Default = "default" // of a constructor: the zero value of that option, as a duration
	Rows    = "rows"    // the table that the part keeps
)

// The roles.
const (
	New       = "new"       // makes a value with a loop to run; argument value holds the options, argument func runs in a transaction
	Field     = "field"     // is an option
	Run       = "run"       // runs the receiver's loop
	Wrap      = "wrap"      // puts argument func under the middleware
	Tx        = "tx"        // begins or commits the middleware's transaction
	Insert    = "insert"    // validates an event and inserts it into the outbox
	Handle    = "handle"    // deduplicates a message
	Consume   = "consume"   // calls argument func with each message and commits its offset afterwards
	Migrate   = "migrate"   // creates the tables of the parts that follow the database among its arguments
	Metrics   = "metrics"   // exposes the standard's four metrics
	Transport = "transport" // gives each request a key and retries it
)
