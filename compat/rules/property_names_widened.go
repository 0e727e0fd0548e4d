package rules

import "github.com/evctl/evctl"

// PropertyNamesWidened is property names that published readers refuse.
var PropertyNamesWidened = evctl.Rule{
	ID:       "compat/property-names-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows property names that published readers reject.

Old readers fail on the first event with such a key. Keep ` + "`propertyNames`" + ` as
published.`,
}
