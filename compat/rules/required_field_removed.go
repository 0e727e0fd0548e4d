package rules

import "github.com/evctl/evctl"

// RequiredFieldRemoved is a field that old readers need and new events lack.
var RequiredFieldRemoved = evctl.Rule{
	ID:       "compat/required-field-removed",
	Severity: evctl.Error,
	Doc: `A field that published readers require was removed or made optional.

Old readers fail on the first event without the field. Keep writing the field until
every consumer has upgraded, then remove it and record the break with ` + "`evctl accept`" + `.`,
}
