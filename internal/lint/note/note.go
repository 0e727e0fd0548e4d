// Package note names the notes of a site that lint/link sets and internal/lint/runner reads.
package note

// Truncated marks a site of which a limit dropped an effect. The value names the
// library function of the first such effect.
const Truncated = "truncated"
