package rules

import "github.com/evctl/evctl"

// EnumValueRenumbered is an enum name under another number.
var EnumValueRenumbered = evctl.Rule{
	ID:       "compat/enum-value-renumbered",
	Severity: evctl.Error,
	Doc: `The number of a Protobuf enum value changed.

The binary encoding carries the number, so readers of the other version see a
different value or none. Keep the number of every value.`,
}
