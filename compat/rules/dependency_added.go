package rules

import "github.com/evctl/evctl"

// DependencyAdded is a property that now asks for another.
var DependencyAdded = evctl.Rule{
	ID:       "compat/dependency-added",
	Severity: evctl.Error,
	Doc: `The new schema adds constraints that apply when a property is present.

Old events may have the property without meeting those constraints, and new readers
reject them. Remove the dependency, and handle both cases in the consumer.`,
}
