// Package requirement sums up the verdicts about a service by the seven requirements
// of the standard (docs/standard.md). Call [Assess].
package requirement

import "slices"

// A Requirement is one of the seven. Rules are named by their clause, such as KEY-001.
type Requirement struct {
	Number  int      `json:"number"`
	Title   string   `json:"title"`
	Rules   []string `json:"rules"`             // must all hold; the first tells whether the requirement applies
	Related []string `json:"related,omitempty"` // can fail the requirement, but are not needed for it to hold
}

// All returns the seven requirements in order.
func All() []Requirement {
	return []Requirement{
		{1, "Idempotency keys",
			[]string{"KEY-001", "KEY-004", "REC-001", "REC-002", "REC-013", "REC-004", "KEY-008", "KEY-010", "REC-010", "KEY-014"},
			[]string{"KEY-002", "KEY-005", "KEY-006", "KEY-011", "KEY-013"}},
		{2, "Idempotency records", []string{"REC-005"}, []string{"MRG-001"}},
		{3, "Calls to other systems", []string{"DRV-001", "DRV-003"}, []string{"DRV-005"}},
		{4, "Retries", []string{"RTY-001", "RTY-008", "RTY-007"}, nil},
		{5, "Publishing events", []string{"OBX-001", "CDC-003"}, []string{"CDC-007", "RLY-001", "RLY-002", "RLY-003", "RLY-006"}},
		{6, "Consumers", []string{"CON-002", "CON-004", "CON-003", "CON-011"}, nil},
		{7, "Metrics", []string{"OBS-001"}, []string{"OBS-002"}},
	}
}

// Has reports whether a clause belongs to the requirement.
func (r Requirement) Has(clause string) bool {
	return slices.Contains(r.Rules, clause) || slices.Contains(r.Related, clause)
}

// needsKey reports whether the requirement is about the key of a request: the key itself, its record, or a key derived from it.
func (r Requirement) needsKey() bool { return r.Number <= 3 }

// Proof returns the test against the running service that a clause needs, or "" for
// a clause that files can settle.
func Proof(clause string) string {
	switch clause {
	case "REC-004", "KEY-008", "KEY-010", "REC-010", "KEY-014", "DRV-003":
		return Test("probe")
	case "CON-011", "DLQ-001":
		return Test("full-replay")
	}
	return ""
}

// Test words a kind of test, or returns "".
func Test(kind string) string {
	switch kind {
	case "probe":
		return "a probe of the running service"
	case "full-replay":
		return "a replay test of the running consumer"
	}
	return ""
}

// Declarative reports whether a clause only compares declared values. No other clause
// holds on a declaration.
func Declarative(clause string) bool {
	return slices.Contains([]string{"KEY-011", "KEY-013", "CON-003", "DRV-005", "RTY-007", "MRG-001"}, clause)
}

// NumberOf returns the number of the requirement that a clause belongs to, or 0.
func NumberOf(clause string) int {
	return 1 + slices.IndexFunc(All(), func(r Requirement) bool { return r.Has(clause) })
}
