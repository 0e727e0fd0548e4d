package rules

import "github.com/evctl/evctl"

// ConditionWidened is a condition that asks for less than published readers do.
var ConditionWidened = evctl.Rule{
	ID:       "compat/condition-widened",
	Severity: evctl.Error,
	Doc: `The then or else schema of a condition is less strict than published readers require.

Old readers fail on the first event that violates the old constraints. Keep the
condition as published.`,
}
