package rules

import "github.com/evctl/evctl"

// LogicalTypeChanged is a logical type that came, went or became another.
var LogicalTypeChanged = evctl.Rule{
	ID:       "compat/logical-type-changed",
	Severity: evctl.Warning,
	Doc: `The logical type of a field was added, removed or changed.

The bytes can still be read, but programs that use logical types get another kind of
value, such as a number instead of a date. Whether that breaks them depends on the
code that was generated from the schema.
Keep the logical type, or add a new field with the new one.`,
}
