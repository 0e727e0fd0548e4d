package rules

import "github.com/evctl/evctl"

// DependencyRemoved is a property that no longer asks for another, where published readers do.
var DependencyRemoved = evctl.Rule{
	ID:       "compat/dependency-removed",
	Severity: evctl.Error,
	Doc: `The new schema drops a dependency between properties that published readers require.

Old readers fail on the first event that has one property without the other. Keep
the dependency.`,
}
