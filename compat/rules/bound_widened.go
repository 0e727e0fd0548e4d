package rules

import "github.com/evctl/evctl"

// BoundWidened is a range of numbers that grew.
var BoundWidened = evctl.Rule{
	ID:       "compat/bound-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows numbers that published readers reject.

Old readers fail on the first number beyond the old bound. Keep the keyword as
published, and put the new data
in a new optional property.`,
}
