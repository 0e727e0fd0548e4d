package rules

import "github.com/evctl/evctl"

// PropertyNamesNarrowed is property names that the new schema refuses.
var PropertyNamesNarrowed = evctl.Rule{
	ID:       "compat/property-names-narrowed",
	Severity: evctl.Error,
	Doc: `The new schema rejects property names that old events may contain.

Old events may have map keys that new readers reject. Keep ` + "`propertyNames`" + ` as
published.`,
}
