// Package note names the notes of a site: facts that the catalogue and the summaries
// record, and that the linker and the rules read.
package note

// Truncated marks a site of which a limit dropped an effect. The value names the
// library function of the first such effect.
const Truncated = "truncated"
