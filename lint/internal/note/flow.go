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

// Notes about stored functions and channels; see package valueflow.
const (
	Sends      = "sends"      // the slots of the channel that the site sends on, one per line
	Receives   = "receives"   // the slots of the channel whose value the site binds, one per line
	Library    = "library"    // the uncatalogued library function that the site calls
	MayStore   = "may-store"  // the same, if its name says that it writes to a database
	MayPay     = "may-pay"    // the same, if it may send HTTP and its name is about money
	Unread     = "unread"     // the function that the site calls, of a dependency that is too large
	Unfollowed = "unfollowed" // the name of a callee that may publish and was not resolved
)
