package codefacts

import "slices"

// The default and the highest value of lint.proof-steps.
const (
	DefaultProofSteps = 400_000
	MaxProofSteps     = 1_000_000_000
)

// NeedsProofs reports whether an unfinished proof of transactions may hide a finding of a rule.
func NeedsProofs(rule string) bool {
	return slices.Contains([]string{
		"lint/outbox-wrong-handle", "lint/dedup-not-atomic", "lint/refusal-commits-writes", "lint/refusal-drops-writes",
		"lint/resume-repeats-writes", "lint/undecided", "lint/unused-ignore",
		"rfc/con-002", "rfc/lck-001", "rfc/obx-001", "rfc/rec-005", // they restate those findings
	}, rule)
}
