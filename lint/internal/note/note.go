// Package note names the notes of a site: facts that the catalogue and the summaries
// record, and that the linker and the rules read.
//
// A site is a call or another operation in a function's summary, and its notes are a map from the
// names in this package to texts. A flag is a note that is either set or absent. "Argument value" or
// "argument func" is the argument to which the catalogue gives that role. For example, a catalogue
// line with `value=1 payment=maybe` gives argument 1 the role value, and sets the note [Payment].
package note

// Truncated marks a site that reaches more effects than the linker keeps. The value names the
// library function of the first effect that was dropped.
const Truncated = "truncated"
