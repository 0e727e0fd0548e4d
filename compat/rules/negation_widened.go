package rules

import "github.com/evctl/evctl"

// NegationWidened is an exclusion that excludes less than published readers do.
var NegationWidened = evctl.Rule{
	ID:       "compat/negation-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows values that the not keyword of published readers excludes.

Old readers fail on the first event with such a value. Keep ` + "`not`" + ` as published.`,
}
