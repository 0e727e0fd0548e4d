package rules

import "github.com/evctl/evctl"

// FieldOneofChanged is a field that moved into a oneof, out of one or to another.
var FieldOneofChanged = evctl.Rule{
	ID:       "compat/field-oneof-changed",
	Severity: evctl.Error,
	Doc: `A Protobuf field moved into a oneof, out of one, or to another.

A reader keeps the last field of a oneof that an event sets, and rejects JSON that
sets two. A direction breaks if its writer can set two fields that its reader has in
one oneof: moving fields into a oneof breaks BACKWARD, and moving them out breaks
FORWARD. A single field that moves into a new oneof changes only generated code, and
whether a zero can be distinguished from an unset field. A oneof may gain new
fields.
Keep each published field where it is, and add new fields instead.`,
}
