package rules

import "github.com/evctl/evctl"

// LengthWidened is strings that may be longer, or shorter, than published readers take.
var LengthWidened = evctl.Rule{
	ID:       "compat/length-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows string lengths that published readers reject.

Old readers fail on the first string outside the old limits, which they often copy
into a database column. Keep the keyword as published, and put the new data
in a new optional property.`,
}
