package rules

import "github.com/evctl/evctl"

// FieldTypeChanged is a field that changes to a type that readers do not read.
var FieldTypeChanged = evctl.Rule{
	ID:       "compat/field-type-changed",
	Severity: evctl.Error,
	Doc: `The type of a field or element changed, and one side cannot read what the other writes.

The reader fails on every event that contains the element. Keep the old field, add a
new field of the new type, and write both until every consumer has upgraded. Some
changes are safe in one direction, such as widening an integer or adding a type to a
union; the finding names the direction that breaks.

In Protobuf, an enum may become a number and a message may become bytes at the level ` + "`wire`" + `,
because the bytes are the same. A smaller number type is an error at every level, because
large values are truncated.`,
}
