// Package flownote names the notes of a site that describe control flow and
// assignments. Package effects writes them; the relay and consumer rules read them.
package flownote

const (
	// Goroutine identifies the goroutine of a site within its function. The value
	// of a nested goroutine starts with that of its parent.
	Goroutine = "goroutine"
	// Assigns is the name of the field that the site sets to its only argument.
	Assigns = "assigns"
	// Filters is set on a site that appends to a list under a condition.
	Filters = "filters"
)
