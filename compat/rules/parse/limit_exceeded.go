package parse

import "github.com/evctl/evctl"

// LimitExceeded is a schema beyond the limits that keep the tool safe.
var LimitExceeded = evctl.Rule{
	ID:       "parse/limit-exceeded",
	Severity: evctl.Error,
	Doc: `The schema exceeds a size limit.

The limits apply to the number of subschemas, their nesting depth through
references, and the digits of numbers. The finding names the limit. Split the
schema.`,
}
