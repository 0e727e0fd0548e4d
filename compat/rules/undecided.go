package rules

import "github.com/evctl/evctl"

// Undecided is a question that the engine cannot answer.
var Undecided = evctl.Rule{
	ID:       "compat/undecided",
	Severity: evctl.Error,
	Doc: `evctl cannot decide whether the versions are compatible.

The schema uses a feature that the comparison does not support, or exceeds its
limits. An undecided comparison never passes. The finding gives the location.
Keep that part of the schema as published, or accept the change after a manual
review. Simplifying it helps only if the published versions do not have the cause.

In JSON Schema, the causes are a changed reference that does not resolve, a back-reference
or look-behind in a pattern, and a changed ` + "`contentSchema`" + `. ` + "`unevaluatedProperties`" + ` or
` + "`unevaluatedItems`" + ` beside an unresolved reference is decided only if the enclosing schema is
unchanged.

A large union may exhaust the budget. Branches are cheapest to compare if they differ by
type, or by a required property with ` + "`const`" + `. Fifty branches without either usually fit.

The budget for two JSON Schemas is 100,000 steps in each direction, and 10 s in total. A
witness may have 2 MiB, and a pattern 65,536 code points. The budget for two Avro schemas is
10,000,000 steps.`,
}
