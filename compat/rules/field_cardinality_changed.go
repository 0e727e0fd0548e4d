package rules

import "github.com/evctl/evctl"

// FieldCardinalityChanged is a field that holds one value on one side and several on the other.
var FieldCardinalityChanged = evctl.Rule{
	ID:       "compat/field-cardinality-changed",
	Severity: evctl.Error,
	Doc: `A field is a single value in one version and a list or map in the other.

In binary Protobuf, a reader of a single value keeps only the last item of a list,
and reads nothing from a packed list of numbers. In JSON, no reader accepts an array
for a single value. Add a field with a new number and name for the list, and write
both fields until every consumer has upgraded.

At the level ` + "`wire`" + `, one value may become a list if a list of one item has the same bytes.`,
}
