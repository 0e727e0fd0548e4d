package rules

import "github.com/evctl/evctl"

// FieldJSONNameChanged is a field that JSON calls otherwise.
var FieldJSONNameChanged = evctl.Rule{
	ID:       "compat/field-json-name-changed",
	Severity: evctl.Error,
	Doc: `The JSON name of a Protobuf field (` + "`json_name`" + `) changed.

JSON readers that ignore unknown names lose the value without an error. Keep the old
json_name.`,
}
