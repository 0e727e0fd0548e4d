package rules

import "github.com/evctl/evctl"

// PropertyRemoved is a property that the new schema refuses.
var PropertyRemoved = evctl.Rule{
	ID:       "compat/property-removed",
	Severity: evctl.Error,
	Doc: `A property that old events may contain was removed from a closed object.

Under the strict policy, ` + "`additionalProperties: false`" + ` rejects every event that
still has the property. Keep the property declared. Allowing additional
properties instead breaks old readers, so it passes only in a BACKWARD mode.
Under the lenient policy, readers drop unknown properties and this change is not
reported.`,
}
