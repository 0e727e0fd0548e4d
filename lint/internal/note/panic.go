package note

// AfterPanic is a flag on a site that runs only after recover has stopped a panic, or after a panic or an error.
const AfterPanic = "after-panic"
