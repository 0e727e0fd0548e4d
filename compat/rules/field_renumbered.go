package rules

import "github.com/evctl/evctl"

// FieldRenumbered is a field that keeps its name under another number.
var FieldRenumbered = evctl.Rule{
	ID:       "compat/field-renumbered",
	Severity: evctl.Error,
	Doc: `The number of a Protobuf field changed.

The binary encoding identifies a field only by number, so every reader of the other
version sees the field as absent, or takes its value for that of another field.
Shifted or swapped numbers therefore fail at every level. Keep the number, and give
a new field a number that the message has never used.`,
}
