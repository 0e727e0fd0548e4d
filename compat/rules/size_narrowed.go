package rules

import "github.com/evctl/evctl"

// SizeNarrowed is fewer sizes of an array or object.
var SizeNarrowed = evctl.Rule{
	ID:       "compat/size-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema allows a smaller range of array or object sizes.

Old events may have too many or too few items or properties for new readers. Keep
the keyword as published.`,
}
