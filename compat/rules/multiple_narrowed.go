package rules

import "github.com/evctl/evctl"

// MultipleNarrowed is a multipleOf that fewer numbers meet.
var MultipleNarrowed = evctl.Rule{
	ID:       "compat/multiple-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema requires multiples that numbers in old events may not be.

New readers reject old numbers that are not a multiple of the new step. Keep
` + "`multipleOf`" + ` as published.`,
}
