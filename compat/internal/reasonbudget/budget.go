// Package reasonbudget holds the budget of the search for the reasons of a JSON Schema break.
package reasonbudget

// The search gets new steps after each batch, so its budget grows with what it finds.
const (
	Batch = 20     // reasons
	Steps = 50_000 // for each batch
)
