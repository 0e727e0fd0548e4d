package note

// Notes about control flow and assignments, which the relay and consumer rules read.
const (
	// Goroutine identifies the goroutine of a site within its function. The value
	// of a nested goroutine starts with that of its parent.
	Goroutine = "goroutine"
	// Assigns is the name of the field that the site sets to its only argument.
	Assigns = "assigns"
	// Filters is set on a site that appends to a list under a condition.
	Filters = "filters"
	// Next is set on a call of a router's context that runs the later handlers, and Abort on one that skips them.
	Next  = "next"
	Abort = "abort"
)

// Notes about channels. A slot names a location that holds a channel; see package valueflow.
const (
	Sends    = "sends"    // the slots of the channel that the site sends on, one per line
	Receives = "receives" // the slots of the channel whose value the site receives and uses, one per line
)

// Notes about calls whose effects are unknown. The value of each note names the callee.
const (
	Library    = "library"    // an uncatalogued library function whose name says that it publishes
	MayStore   = "may-store"  // an uncatalogued library function whose name says that it writes to a database
	MayPay     = "may-pay"    // an uncatalogued library function that may send HTTP, and whose name is about money
	Unread     = "unread"     // a function of a dependency that is too large to analyse
	Unfollowed = "unfollowed" // a callee that may publish and was not resolved
)
