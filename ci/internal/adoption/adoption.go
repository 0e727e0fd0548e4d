// Package adoption names the states in which a fleet's report says whether a repository uses evctl.
package adoption

// The states.
const (
	Adopted = "adopted"     // the default branch has a configuration
	None    = "not adopted" // it never had one
	Lost    = "lost"        // it had one
)
