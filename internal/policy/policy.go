// Package policy holds the deadlines of the exceptions process, so that the gate
// and the dashboard agree on them.
package policy

const (
	// DecisionDays is how many business days approvers have to decide on an
	// exception.
	DecisionDays = 5
	// WarningDays is how many days before its expiry an exception is reported.
	WarningDays = 14
)
