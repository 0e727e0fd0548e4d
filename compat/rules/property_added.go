package rules

import "github.com/evctl/evctl"

// PropertyAdded is a property that published readers refuse.
var PropertyAdded = evctl.Rule{
	ID:       "compat/property-added",
	Severity: evctl.Error,
	Doc: `The new schema declares a property that published readers with a closed schema reject.

Under the strict policy, a reader with ` + "`additionalProperties: false`" + ` fails on the
first event that has the new property. Merge a switch to the lenient policy first, under which readers
drop unknown properties, or publish under a new subject.`,
}
