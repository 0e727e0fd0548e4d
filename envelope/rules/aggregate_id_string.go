package rules

import "github.com/evctl/evctl"

// AggregateIDString is the rule envelope/aggregate-id-string.
var AggregateIDString = evctl.Rule{
	ID:       "envelope/aggregate-id-string",
	Severity: evctl.Error,
	Doc: `The aggregate id is not a string.

The aggregate id is the record key, byte for byte, even if the database column is numeric. Many JSON parsers lose digits
of numbers above 2^53, and 1001 and 1001.0 are the same number but different keys. Write the id as a string.`,
}
