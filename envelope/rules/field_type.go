package rules

import "github.com/evctl/evctl"

// FieldType is the rule envelope/field-type.
var FieldType = evctl.Rule{
	ID:       "envelope/field-type",
	Severity: evctl.Error,
	Doc: `A field of the envelope has the wrong JSON type.

Versions and epochs are 64-bit integers, written without a fraction or an exponent. The payload is an object, or a
base64 string if its schema is Avro or Protobuf. All other fields are strings. null is not allowed: omit an optional
field instead.`,
}
