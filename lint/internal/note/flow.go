package note

// Notes about control flow and assignments, which the relay and consumer rules read.
const (
	// Goroutine identifies the goroutine of a site within its function. The value
	// of a nested goroutine starts with that of its parent: "2/5/" is goroutine 5 within goroutine 2.
	Goroutine = "goroutine"
	// Assigns marks a site that stands for an assignment such as row.Status = sent. The value
	// names the field, and the site's only argument is the assigned value.
	Assigns = "assigns"
	// Filters is a flag on a site that stands for an if statement which selects the elements of a list:
	//
	//	if err == nil { sent = append(sent, row.ID) }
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
