package rules

import "github.com/evctl/evctl"

// PatternWidened is a pattern that more strings match than published readers take.
var PatternWidened = evctl.Rule{
	ID:       "compat/pattern-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows strings that do not match the pattern of published readers.

Old readers fail on the first such string. Keep the keyword as published, and put the new data
in a new optional property.`,
}
