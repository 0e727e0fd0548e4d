package parse

import "github.com/evctl/evctl"

// InvalidSchema is a text that is no schema of its language.
var InvalidSchema = evctl.Rule{
	ID:       "parse/invalid-schema",
	Severity: evctl.Error,
	Doc: `The text is not a valid schema, so no reader or writer can use it.

An invalid schema cannot be compared, and validates no event. Correct the schema at the reported position.
The finding says what was found and what the schema language expects there.`,
}
