package rules

import "github.com/evctl/evctl"

// PayloadUnknownField is the rule envelope/payload-unknown-field.
var PayloadUnknownField = evctl.Rule{
	ID:       "envelope/payload-unknown-field",
	Severity: evctl.Error,
	Doc: `The payload has a field that its schema does not declare.

Under the lenient policy, adding a field to a schema is compatible only because no earlier event contains that field,
possibly with a different type. A producer must therefore write only declared fields, even if the schema allows
additional properties. Declare the field in a new version of the schema, or stop writing it.`,
}
