package rules

import "github.com/evctl/evctl"

// TypeWidened is a type that published readers do not read.
var TypeWidened = evctl.Rule{
	ID:       "compat/type-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows a type that published readers reject.

Old readers fail on the first value of the new type. Null is a type, so making a
property nullable breaks them, as does changing integer to number. Add an optional
property for the new type.`,
}
