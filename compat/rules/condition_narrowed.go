package rules

import "github.com/evctl/evctl"

// ConditionNarrowed is a condition that asks for more.
var ConditionNarrowed = evctl.Rule{
	ID:       "compat/condition-narrowed",
	Severity: evctl.Error,
	Doc: `The then or else schema of a condition is stricter than before.

Old events to which that schema applies may violate its new constraints. Keep the
condition as published.`,
}
