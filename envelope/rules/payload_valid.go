package rules

import "github.com/evctl/evctl"

// PayloadValid is the rule envelope/payload-valid.
var PayloadValid = evctl.Rule{
	ID:       "envelope/payload-valid",
	Severity: evctl.Error,
	Doc: `The payload is not valid against its registered schema.

Consumers may fail on such an event. For a producer, the payload is validated against the schema that the event names, and an
x-extensible-enum allows only its listed values. For a consumer under the lenient policy, fields that its schema does not declare
are dropped before validation. Fix the producer or, if the schema is wrong, publish a new compatible version.`,
}
