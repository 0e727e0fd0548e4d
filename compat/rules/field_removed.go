package rules

import "github.com/evctl/evctl"

// FieldRemoved is a field that is gone and whose number or name is free again.
var FieldRemoved = evctl.Rule{
	ID:       "compat/field-removed",
	Severity: evctl.Error,
	Doc: `A Protobuf field was removed, and its number or name can be reused.

Readers skip unknown fields, so the removal itself breaks nothing. But the binary
encoding identifies a field only by number, and JSON only by name. A later field
that reuses either one reads the old field's data as its own, often without an
error. Reserve both when you remove a field.`,
}
