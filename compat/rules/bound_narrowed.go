package rules

import "github.com/evctl/evctl"

// BoundNarrowed is a range of numbers that shrank.
var BoundNarrowed = evctl.Rule{
	ID:       "compat/bound-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema allows a smaller range of numbers.

Old events may contain numbers outside the new range, and new readers reject them.
Keep the keyword as published, and enforce the tighter bound in the producer.`,
}
