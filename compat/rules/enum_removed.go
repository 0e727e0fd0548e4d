package rules

import "github.com/evctl/evctl"

// EnumRemoved is a value that may be anything now, where published readers know a list.
var EnumRemoved = evctl.Rule{
	ID:       "compat/enum-removed",
	Severity: evctl.Error,
	Doc: `The new schema drops an enum that published readers enforce.

Old readers fail on the first value outside the enum. Replace it with
` + "`x-extensible-enum`" + `, which the producer's validator still enforces, and retire the
versions with the closed enum before you add values.`,
}
