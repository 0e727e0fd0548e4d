package exceptions

// The deadlines of the exceptions process.
const (
	DecisionDays = 5  // business days that approvers have for a decision
	WarningDays  = 14 // days before its expiry from which an exception is reported
)
