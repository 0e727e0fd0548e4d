// Package words holds the names that text for people gives to states. Data formats keep the stored values.
package words

// NoEvidence names a clause, a requirement or a goal that nothing has decided.
const NoEvidence = "no evidence yet"

// State returns the name of a verdict's outcome, or of the state of a requirement, goal or exception.
func State[S ~string](stored S) string {
	switch stored {
	case "not known", "not configured", "not proven", "inconclusive":
		return NoEvidence
	case "pending":
		return "waiting"
	}
	return string(stored)
}
