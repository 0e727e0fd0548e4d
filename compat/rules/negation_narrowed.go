package rules

import "github.com/evctl/evctl"

// NegationNarrowed is an exclusion that excludes more.
var NegationNarrowed = evctl.Rule{
	ID:       "compat/negation-narrowed",
	Severity: evctl.Error,
	Doc: `The not keyword of the new schema excludes values that were valid before.

Old events may contain such values, and new readers reject them. Keep ` + "`not`" + ` as
published.`,
}
