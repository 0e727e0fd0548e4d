package rules

import "github.com/evctl/evctl"

// FieldUnknown is the rule envelope/field-unknown.
var FieldUnknown = evctl.Rule{
	ID:       "envelope/field-unknown",
	Severity: evctl.Error,
	Doc: `The envelope has a field that its version does not define.

Under both policies, a producer may write only the envelope's own fields. Consumers come to rely on an extra field, and
it can clash with a field that a later envelope version adds. Move the field into the payload and declare it in the
payload's schema. A consumer ignores such a field under the lenient policy, and rejects the event under the strict
policy.`,
}
