package rules

import "github.com/evctl/evctl"

// TraceparentW3C is the rule envelope/traceparent-w3c.
var TraceparentW3C = evctl.Rule{
	ID:       "envelope/traceparent-w3c",
	Severity: evctl.Error,
	Doc: `traceparent is not a valid W3C Trace Context value.

The value consists of the version, trace id, parent id and flags: 2, 32, 16 and 2 lower-case hex digits, separated by
hyphens. Versions 01 and later may append more fields. Version ff and all-zero ids are invalid, and make tracers drop
the whole trace. If there is no trace, omit the field.`,
}
