package rules

import "github.com/evctl/evctl"

// ContainsNarrowed is an array that must contain more, or may contain less.
var ContainsNarrowed = evctl.Rule{
	ID:       "compat/contains-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema is stricter about which items an array must contain.

Arrays in old events may have too few or too many matching items for new readers.
Keep the keyword as published.`,
}
