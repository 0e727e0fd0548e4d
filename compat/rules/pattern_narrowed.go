package rules

import "github.com/evctl/evctl"

// PatternNarrowed is a pattern that fewer strings match.
var PatternNarrowed = evctl.Rule{
	ID:       "compat/pattern-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema requires a pattern that strings in old events may not match.

New readers reject old strings that do not match the new pattern. Keep the keyword
as published. Patterns are compared by the strings that they match, not by their
text, so an equivalent pattern is not reported.`,
}
