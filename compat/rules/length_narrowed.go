package rules

import "github.com/evctl/evctl"

// LengthNarrowed is strings that may be less long, or must be longer.
var LengthNarrowed = evctl.Rule{
	ID:       "compat/length-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema allows a smaller range of string lengths.

Strings in old events may be too long or too short for new readers. Keep the keyword
as published, and enforce the tighter limit in the producer.`,
}
