package rules

import "github.com/evctl/evctl"

// ContainsWidened is an array that may contain less, or more, than published readers ask.
var ContainsWidened = evctl.Rule{
	ID:       "compat/contains-widened",
	Severity: evctl.Error,
	Doc: `The new schema is less strict than published readers about which items an array must contain.

Old readers fail on the first array with too few or too many matching items. Keep
the keyword as published, and put the new data
in a new optional property.`,
}
